package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.EphemeralLeases;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** The SQL statements that create and delete the rows of {@linkplain EphemeralLeases ephemeral leases}. */
final class EphemeralRows {
    private EphemeralRows() {}

    /**
     * A statement for the start of a call's transaction, which gives each such lease that is acquired a row of {@code leader_epochs}. A row that
     * exists is only locked, so that no sweep deletes it before the grant. Empty if there is no such lease.
     */
    static String seed(LeaseDatabase database, List<LeaseRequest> steps) {
        return steps.stream().anyMatch(EphemeralLeases::acquires)
                ? "insert into " + database.qualified("leader_epochs") + " (key, epoch)"
                        + " select key, (date_part('epoch', clock_timestamp()) * 1000000)::bigint"
                        + " from unnest(?) as key order by key on conflict (key) do update set epoch = 0 where false;"
                : "";
    }

    /** The parameter of {@link #seed}. */
    static String[] names(List<LeaseRequest> steps) {
        return steps.stream().filter(EphemeralLeases::acquires).map(step -> step.lease().value()).distinct()
                .toArray(String[]::new);
    }

    /** Deletes old records, and returns how many. */
    static int sweep(Connection connection, LeaseDatabase database, Duration timeout) throws SQLException {
        LeaseDatabase.bound(connection, timeout);
        try (Statement statement = connection.createStatement()) {
            statement.execute("""
                    select set_config('statement_timeout', '%s', true), set_config('synchronous_commit', 'off', true);
                    with old as (
                        select key from %s l join %s e using (key)
                        where key like '%%%s' and l.expires_at < now() - interval '%s seconds'
                        limit %s for update skip locked
                    ), locks as (delete from %2$s where key in (select key from old))
                    delete from %3$s where key in (select key from old)""".formatted(
                    LeaseCall.statementTimeout(timeout), database.qualified("leader_locks"),
                    database.qualified("leader_epochs"), EphemeralLeases.SUFFIX, EphemeralLeases.RETENTION.toSeconds(),
                    EphemeralLeases.SWEEP_SIZE));
            statement.getMoreResults();
            return statement.getUpdateCount();
        }
    }
}
