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
     * A statement for the start of a call's transaction, which gives each such lease that is acquired a row of {@code leader_epochs}. Empty if there
     * is no such lease.
     *
     * <p>A row that exists must be locked, so that no sweep deletes it before the grant. {@code do nothing} would not lock it. {@code do update}
     * does, also if its condition is false and it changes nothing.
     */
    static String seed(LeaseDatabase database, List<LeaseRequest> steps) {
        if (steps.stream().noneMatch(EphemeralLeases::acquires)) {
            return "";
        }
        return "insert into " + database.qualified("leader_epochs") + " (key, epoch)"
                + " select key, (date_part('epoch', clock_timestamp()) * 1000000)::bigint"
                + " from unnest(?) as key order by key on conflict (key) do update set epoch = 0 where false;";
    }

    /** The parameter of {@link #seed}. */
    static String[] names(List<LeaseRequest> steps) {
        return steps.stream().filter(EphemeralLeases::acquires).map(step -> step.lease().value()).distinct()
                .toArray(String[]::new);
    }

    /** Deletes old records, and returns how many. */
    static int sweep(Connection connection, LeaseDatabase database, Duration timeout) throws SQLException {
        LeaseDatabase.bound(connection, timeout);
        String locks = database.qualified("leader_locks");
        String epochs = database.qualified("leader_epochs");
        String settings = "select set_config('statement_timeout', '" + LeaseCall.statementTimeout(timeout) + "', true),"
                + " set_config('synchronous_commit', 'off', true);";
        String oldKeys = "select key from " + locks + " l join " + epochs + " e using (key)"
                + " where key like '%" + EphemeralLeases.SUFFIX + "'"
                + " and l.expires_at < now() - interval '" + EphemeralLeases.RETENTION.toSeconds() + " seconds'"
                + " limit " + EphemeralLeases.SWEEP_SIZE + " for update skip locked";
        String delete = "with old as (" + oldKeys + "),"
                + " locks as (delete from " + locks + " where key in (select key from old))"
                + " delete from " + epochs + " where key in (select key from old)";
        try (Statement statement = connection.createStatement()) {
            statement.execute(settings + delete);
            statement.getMoreResults();
            return statement.getUpdateCount();
        }
    }
}
