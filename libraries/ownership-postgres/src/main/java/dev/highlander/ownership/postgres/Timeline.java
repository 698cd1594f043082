package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link FailoverWait} after a promotion or a point-in-time recovery, each of which begins a new timeline.
 * Thread-safe.
 *
 * <ol>
 * <li>Each call's transaction begins with a check that the server is the one last examined: behind a pooler, a
 *     connection outlives a failover.
 * <li>If it is not, the call fails before it changes anything. The server is examined again, and the call repeated.
 * <li>The first process to see a timeline records the time in {@code leader_epochs}, so that all wait until the same
 *     moment.
 * <li>On the first timeline, that record is the start of the server on which the tables were created. So a server that
 *     comes back empty is waited out too, and one that has kept its data is not.
 * <li>The check also covers that record. A process that finds it gone or replaced knows that the tables were dropped or
 *     emptied, and moves it to the present, unless another has recorded the loss already.
 * </ol>
 */
final class Timeline {
    private static final Logger log = LoggerFactory.getLogger(Timeline.class);
    /** The timeline in eight hex digits, and the server's start: two standbys of one primary may be promoted to the same number. */
    private static final String IDENTITY = "left(pg_walfile_name(pg_current_wal_lsn()), 8)"
            + " || date_part('epoch', pg_postmaster_start_time())::bigint";
    /** The SQLSTATE of an unknown setting, which is the only error with a text of its own that plain SQL can raise. */
    private static final String CHECK_FAILED = "42704";
    /** Not supported (Aurora, whose replicas share the storage), not permitted, unknown, or not with this {@code wal_level}. */
    private static final Set<String> UNAVAILABLE = Set.of("0A000", "42501", "42883", "55000");

    /** Sends steps in a transaction that first evaluates the SQL expression {@code check}. */
    interface Call {
        List<LeaseCall.Found> send(List<LeaseRequest> steps, String check) throws SQLException;
    }

    /** A server, and a reading of the time source that is not before the start of its timeline. */
    private record Server(String identity, @Nullable TimelineRow row, String check, FailoverWait.Cause cause,
            long since) {}

    private final LeaseDatabase database;
    private final TimeSource time;
    private volatile @Nullable Server known;

    Timeline(LeaseDatabase database, TimeSource time) {
        this.database = database;
        this.time = time;
    }

    List<LeaseCall.Found> carryOut(Connection connection, List<LeaseRequest> steps, Call call) throws SQLException {
        Server server = known;
        if (server != null) {
            try {
                return carryOut(server, steps, call);
            } catch (SQLException e) {
                // A missing table is reported before the check is evaluated.
                if (!CHECK_FAILED.equals(e.getSQLState()) && !Schema.isMissing(e)) {
                    throw e;
                }
            }
        }
        return carryOut(refresh(connection), steps, call);
    }

    /** Checks for a failover. An idle store calls it too, so that the wait is over before its next lock. */
    void examine(Connection connection) throws SQLException {
        Server server = known;
        if (server == null || !server.identity().isEmpty()) {
            known = refresh(connection);
        }
    }

    private List<LeaseCall.Found> carryOut(Server server, List<LeaseRequest> steps, Call call) throws SQLException {
        FailoverWait wait = new FailoverWait(server.cause(), time.since(server.since()));
        List<LeaseCall.Found> found = new ArrayList<>(call.send(wait.restrict(steps), server.check()));
        for (int i = 0; i < steps.size(); i++) {
            found.set(i, new LeaseCall.Found(wait.answer(steps.get(i), found.get(i).answer()), found.get(i).session()));
        }
        return found;
    }

    private Server refresh(Connection connection) throws SQLException {
        LeaseDatabase.bound(connection, database.config().answerTimeout());
        String identity = identity(connection);
        long timeline = identity.isEmpty() ? 1 : Long.parseLong(identity.substring(0, 8), 16);
        Server server = known;
        TimelineRow seen = server == null ? null : server.row();
        if (seen != null && seen.timeline() == timeline
                && query(connection, "select " + seen.isGone(database) + "::text").equals("true")) {
            log.warn("store=postgres database={} event=leases-lost reason=\"the lease tables were dropped or emptied\""
                    + " effect=\"no lease is granted for one TTL\"", database.config().location());
            TimelineRow.recordLoss(connection, database, timeline);
        } else if (server != null && server.identity().equals(identity)) {
            return server;
        }
        if (query(connection, "select current_setting('fsync')").equals("off")) {
            log.warn("store=postgres database={} event=unsafe-setting fsync=off expected=on"
                    + " effect=\"a crash of the host can reissue an epoch\"", database.config().location());
        }
        TimelineRow row = timeline == 1 ? afterFirstStart(connection) : afterFailover(connection, timeline);
        FailoverWait wait = row == null ? FailoverWait.NONE : row.failoverWait();
        TimelineRow watched = database.config().restartWait() ? row : null;
        server = new Server(identity, watched, check(identity, watched), wait.cause(),
                time.nanos() - wait.elapsed().toNanos());
        known = server;
        return server;
    }

    private String check(String identity, @Nullable TimelineRow row) {
        String otherServer = identity.isEmpty() ? "false" : IDENTITY + " <> '" + identity + "'";
        return "case when pg_is_in_recovery() then null when " + otherServer
                + (row == null ? "" : " or " + row.isGone(database))
                + " then current_setting('highlander: the server or its lease tables have changed') end";
    }

    /** Empty if the server does not tell. */
    private String identity(Connection connection) throws SQLException {
        if (query(connection, "select pg_is_in_recovery()::text").equals("true")) {
            throw new SQLException("recovery is in progress", "25006");
        }
        try {
            return query(connection, "select " + IDENTITY);
        } catch (SQLException e) {
            if (!UNAVAILABLE.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
            log.warn("store=postgres database={} event=timeline-unknown reason=\"{}\""
                    + " effect=\"a failover to a lagging standby is not waited out\"", database.config().location(),
                    e.getMessage());
            return "";
        }
    }

    /** A row from before the server's start shows that the data has survived, also if no process has recorded the first start. */
    private @Nullable TimelineRow afterFirstStart(Connection connection) throws SQLException {
        if (!database.config().restartWait()) {
            return null;
        }
        TimelineRow row = TimelineRow.readOrCreate(connection, database, 1,
                "coalesce((select updated_at from " + database.qualified("leader_epochs")
                        + " where updated_at <= pg_postmaster_start_time() limit 1), pg_postmaster_start_time())");
        if (!row.recordsLoss()) {
            FailoverWait.logRestart(log, "postgres database=" + database.config().location(), row.age());
        }
        return row;
    }

    /** A checkpoint on the timeline shows that it began earlier than now. Its time is rounded down to a second. */
    private TimelineRow afterFailover(Connection connection, long timeline) throws SQLException {
        String began = query(connection, "select has_function_privilege('pg_control_checkpoint()', 'execute')::text")
                .equals("true")
                        ? "least(clock_timestamp(), (select checkpoint_time + interval '1 second'"
                                + " from pg_control_checkpoint() where timeline_id = " + timeline + "))"
                        : "clock_timestamp()";
        TimelineRow row = TimelineRow.readOrCreate(connection, database, timeline, began);
        if (!row.recordsLoss() && row.age().compareTo(FailoverWait.LONGEST) < 0) {
            log.warn("store=postgres database={} event=failover timeline={} elapsed={}"
                    + " effect=\"no lease is granted until one TTL has elapsed\"", database.config().location(),
                    timeline, row.age());
        }
        return row;
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(sql)) {
            if (!row.next()) {
                throw new SQLException("no row for: " + sql);
            }
            return row.getString(1);
        }
    }
}
