/** Tests of the journal store: the contract, the file format and crash recovery. */
@NullMarked
package dev.highlander.controlplane.store.journal;

import org.jspecify.annotations.NullMarked;
