/** The contract tests for stores. Each implementation extends these abstract classes and supplies an empty store. */
@NullMarked
package dev.highlander.controlplane.store.contract;

import org.jspecify.annotations.NullMarked;
