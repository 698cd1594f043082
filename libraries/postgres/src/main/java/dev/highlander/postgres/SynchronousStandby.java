package dev.highlander.postgres;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.time.Duration;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/**
 * Detects commits that the synchronous standby has not confirmed.
 *
 * <p>PostgreSQL commits locally and then waits for the standby. When that wait is cancelled ({@code statement_timeout},
 * {@code pg_cancel_backend}), it reports success with a warning, although a failover would lose the transaction. A
 * waiting backend also does not notice that its client has gone, so a client that times out and reconnects exhausts the
 * server's connections.
 */
public final class SynchronousStandby {
    /**
     * An SQL expression that turns warnings on for the current transaction. Without it, a role's settings could hide
     * the warning about an unconfirmed commit.
     */
    public static final String SHOW_WARNINGS = "set_config('client_min_messages', 'warning', true)";

    private static final String NOT_IN_PREREQUISITE_STATE = "55000";
    private static final String REMEDY = "; bring a standby back, or change synchronous_standby_names";

    private SynchronousStandby() {}

    /**
     * Checks a statement that has committed.
     *
     * @throws SQLException if the standby has not confirmed the commit
     */
    public static void requireConfirmed(Statement statement) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            ServerErrorMessage message = warning instanceof PSQLWarning own ? own.getServerErrorMessage() : null;
            // The routine, because the warning has no code of its own and its text is translated.
            if (message != null && "SyncRepWaitForLSN".equals(message.getRoutine())) {
                throw new SQLException("the synchronous standby has not confirmed the commit" + REMEDY,
                        NOT_IN_PREREQUISITE_STATE, warning);
            }
        }
    }

    /**
     * Checks that no earlier commit is still waiting for the standby. Call it before the first write after a failure,
     * so that waiting backends do not pile up.
     *
     * @param overdue how long a commit of this role must have waited to count
     * @throws SQLException if a commit has waited that long
     */
    public static void requireNoneWaiting(Connection connection, Duration overdue) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("""
                select from pg_stat_activity
                where wait_event = 'SyncRep' and usename = session_user and datname = current_database()
                  and query_start < clock_timestamp() - ? * interval '1 millisecond'
                  and current_setting('synchronous_commit') <> 'local'""")) {
            statement.setLong(1, overdue.toMillis());
            try (ResultSet waiting = statement.executeQuery()) {
                if (waiting.next()) {
                    throw new SQLException("commits are waiting for a synchronous standby" + REMEDY,
                            NOT_IN_PREREQUISITE_STATE);
                }
            }
        }
    }
}
