package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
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
 * </ol>
 */
final class Timeline {
    private static final Logger log = LoggerFactory.getLogger(Timeline.class);
    /** The timeline in eight hex digits, and the server's start: two standbys of one primary may be promoted to the same number. */
    private static final String IDENTITY = "left(pg_walfile_name(pg_current_wal_lsn()), 8)"
            + " || date_part('epoch', pg_postmaster_start_time())::bigint";
    /** The check has failed; or a table, a function or the schema is missing, which is reported before the check is evaluated. */
    private static final Set<String> SERVER_MAY_HAVE_CHANGED = Set.of("42704", "42P01", "42883", "3F000");
    /** Not supported (Aurora, whose replicas share the storage), not permitted, unknown, or not with this {@code wal_level}. */
    private static final Set<String> UNAVAILABLE = Set.of("0A000", "42501", "42883", "55000");

    /** Sends steps in a transaction that first evaluates the SQL expression {@code check}. */
    interface Call {
        List<LeaseCall.Found> send(List<LeaseRequest> steps, String check) throws SQLException;
    }

    /** A server, and a reading of the time source that is not before the start of its timeline. */
    private record Server(String identity, String check, FailoverWait.Cause cause, long since) {}

    private final LeaseDatabase database;
    private final Schema schema;
    private final TimeSource time;
    private volatile @Nullable Server known;

    Timeline(LeaseDatabase database, Schema schema, TimeSource time) {
        this.schema = schema;
        this.database = database;
        this.time = time;
    }

    List<LeaseCall.Found> carryOut(Connection connection, List<LeaseRequest> steps, Call call) throws SQLException {
        Server server = known;
        if (server != null) {
            try {
                return carryOut(server, steps, call);
            } catch (SQLException e) {
                if (!SERVER_MAY_HAVE_CHANGED.contains(String.valueOf(e.getSQLState()))) {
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
        Server server = known;
        if (server != null && server.identity().equals(identity)) {
            return server;
        }
        if (server != null && !hasTables(connection)) {
            schema.invalidate();
            throw new SQLException(
                    "the server has restarted without the lease tables; the next request creates them", "42P01");
        }
        if (query(connection, "select current_setting('fsync')").equals("off")) {
            log.warn("store=postgres database={} event=unsafe-setting fsync=off expected=on"
                    + " effect=\"a crash of the host can reissue an epoch\"", database.config().location());
        }
        long timeline = identity.isEmpty() ? 1 : Long.parseLong(identity.substring(0, 8), 16);
        FailoverWait wait = timeline == 1 ? afterFirstStart(connection) : afterFailover(connection, timeline);
        // An unknown setting is the only error with a text of its own that plain SQL can raise.
        server = new Server(identity, identity.isEmpty()
                ? "null"
                : "case when pg_is_in_recovery() then null when " + IDENTITY + " <> '" + identity
                        + "' then current_setting('highlander: the server has changed') end",
                wait.cause(), time.nanos() - wait.elapsed().toNanos());
        known = server;
        return server;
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

    private boolean hasTables(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("select to_regclass(?) is not null")) {
            statement.setString(1, database.qualified("leader_epochs"));
            try (ResultSet row = statement.executeQuery()) {
                return row.next() && row.getBoolean(1);
            }
        }
    }

    /** A row from before the server's start shows that the data has survived, also if no process has recorded the first start. */
    private FailoverWait afterFirstStart(Connection connection) throws SQLException {
        if (!database.config().restartWait()) {
            return FailoverWait.NONE;
        }
        Duration elapsed = age(connection, 1, "coalesce((select updated_at from " + database.qualified("leader_epochs")
                + " where updated_at <= pg_postmaster_start_time() limit 1), pg_postmaster_start_time())");
        FailoverWait.logRestart(log, "postgres database=" + database.config().location(), elapsed);
        return new FailoverWait(FailoverWait.Cause.RESTART, elapsed);
    }

    /** A checkpoint on the timeline shows that it began earlier than now. Its time is rounded down to a second. */
    private FailoverWait afterFailover(Connection connection, long timeline) throws SQLException {
        String began = query(connection, "select has_function_privilege('pg_control_checkpoint()', 'execute')::text")
                .equals("true")
                        ? "least(clock_timestamp(), (select checkpoint_time + interval '1 second'"
                                + " from pg_control_checkpoint() where timeline_id = " + timeline + "))"
                        : "clock_timestamp()";
        Duration elapsed = age(connection, timeline, began);
        if (elapsed.compareTo(FailoverWait.LONGEST) < 0) {
            log.warn("store=postgres database={} event=failover timeline={} elapsed={}"
                    + " effect=\"no lease is granted until one TTL has elapsed\"", database.config().location(),
                    timeline, elapsed);
        }
        return new FailoverWait(elapsed);
    }

    /** The time since a timeline's recorded beginning. If there is no record yet, the SQL expression {@code began} becomes it. */
    private Duration age(Connection connection, long timeline, String began) throws SQLException {
        // No lease has such a name.
        String key = "'#timeline-" + timeline + "'";
        String epochs = database.qualified("leader_epochs");
        try (Statement statement = connection.createStatement()) {
            statement.execute("select set_config('statement_timeout', '"
                    + LeaseCall.statementTimeout(database.config().answerTimeout())
                    + "', true), set_config('synchronous_commit', 'local', true); insert into " + epochs
                    + " (key, epoch, updated_at) values (" + key + ", " + timeline + ", " + began
                    + ") on conflict (key) do nothing");
        }
        return Duration.ofMillis(Long.parseLong(query(connection, "select greatest(0, floor(1000 *"
                + " date_part('epoch', clock_timestamp() - max(updated_at))))::bigint from " + epochs + " where key = "
                + key)));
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
