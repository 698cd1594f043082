/**
 * A {@link dev.highlander.controlplane.store.Store} in PostgreSQL, shared by any number of API servers.
 *
 * <p>A log table orders all changes. Each server tails it into an in-memory replica. Notifications through Redis
 * Streams or {@code NOTIFY} reduce latency, but correctness does not depend on them. See
 * {@code docs/internals/store.md}.
 */
@NullMarked
package dev.highlander.controlplane.store.postgres;

import org.jspecify.annotations.NullMarked;
