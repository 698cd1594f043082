/**
 * The backup file format, and the choice of a revision for restored contents. Independent of the storage backends,
 * which each read and install a {@link dev.highlander.controlplane.store.timeline.Root}.
 */
@NullMarked
package dev.highlander.controlplane.store.backup;

import org.jspecify.annotations.NullMarked;
