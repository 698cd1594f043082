/**
 * The lease store for PostgreSQL: {@link dev.highlander.ownership.postgres.PostgresLeaseStore}.
 * {@code docs/libraries/ownership-postgres.md} has its guarantees.
 */
@NullMarked
@Supported
package dev.highlander.ownership.postgres;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
