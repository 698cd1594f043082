/**
 * A store's contents outside a running store: what was found in one, the backup file, and the revision from which restored contents go
 * on. Knows neither the journal nor a database; those read and install a {@link dev.highlander.controlplane.store.timeline.Root}.
 */
@NullMarked
package dev.highlander.controlplane.store.backup;

import org.jspecify.annotations.NullMarked;
