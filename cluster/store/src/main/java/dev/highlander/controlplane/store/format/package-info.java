/**
 * The versioned binary encoding of events and entries. All released versions stay readable.
 *
 * <p>Framing is left to the journal or the database. See {@code docs/internals/store.md} for the format.
 */
@NullMarked
package dev.highlander.controlplane.store.format;

import org.jspecify.annotations.NullMarked;
