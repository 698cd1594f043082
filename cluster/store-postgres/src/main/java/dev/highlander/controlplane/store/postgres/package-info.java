/**
 * The store on PostgreSQL: one log for any number of API servers.
 *
 * <p>In: changes, and what other servers have appended. Out: the same {@link dev.highlander.controlplane.store.Store} as in one
 * process. The log's table decides the order; each server keeps the view in memory and follows the log; Redis Streams or
 * {@code NOTIFY} tell that there is something new, and nothing depends on them but speed. {@code docs/internals/store.md} says how and why.
 */
@NullMarked
package dev.highlander.controlplane.store.postgres;

import org.jspecify.annotations.NullMarked;
