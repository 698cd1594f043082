/**
 * An in-memory {@link dev.highlander.controlplane.store.Store}. It shares all code with the durable store except the
 * journal.
 */
@NullMarked
package dev.highlander.controlplane.store.memory;

import org.jspecify.annotations.NullMarked;
