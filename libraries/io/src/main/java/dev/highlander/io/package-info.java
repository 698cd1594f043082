/**
 * Reads text files as people save them, replaces files atomically, deletes directory trees, and computes hashes.
 *
 * <p>Shared by Highlander's own modules; not a supported API. The lease stores and the guard do without it, so that they
 * bring no further jar.
 */
@NullMarked
package dev.highlander.io;

import org.jspecify.annotations.NullMarked;
