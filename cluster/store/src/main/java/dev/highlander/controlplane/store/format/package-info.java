/**
 * How changes and entries become bytes, and how they are read again, for ever.
 *
 * <p>In: events and entries. Out: bytes without any frame around them, which a file or a database keeps. The format is described
 * in {@code docs/internals/store.md}.
 */
@NullMarked
package dev.highlander.controlplane.store.format;

import org.jspecify.annotations.NullMarked;
