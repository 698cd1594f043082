/** Tests of the in-memory store. */
@NullMarked
package dev.highlander.controlplane.store.memory;

import org.jspecify.annotations.NullMarked;
