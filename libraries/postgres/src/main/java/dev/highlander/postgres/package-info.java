/**
 * What the lease store and the object store need alike from PostgreSQL: connection strings with libpq's meaning, sockets that time out
 * in both directions, client keys in PEM, the choice of a schema, and commits that a synchronous standby has confirmed.
 *
 * <p>Internal: programs configure the stores, not these classes.
 */
@NullMarked
package dev.highlander.postgres;

import org.jspecify.annotations.NullMarked;
