package dev.highlander.testsupport.server;

import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** While this is open, a server's synchronous commits wait for a standby that is not there. Closing it lets them complete. */
public final class AbsentStandby implements AutoCloseable {
    private final PostgresServer server;

    /** Returns when commits wait. */
    public AbsentStandby(PostgresServer server) {
        this.server = server;
        server.execute("postgres", "alter system set synchronous_standby_names = 'absent'");
        server.execute("postgres", "select pg_reload_conf()");
        await().atMost(Duration.ofSeconds(60)).until(this::commitsWait);
    }

    private boolean commitsWait() throws SQLException {
        try (Connection connection = server.connect("postgres"); Statement statement = connection.createStatement()) {
            statement.execute("set synchronous_commit = on; set statement_timeout = 300");
            statement.execute("do $$ begin perform pg_logical_emit_message(true, 'probe', ''); commit; end $$");
            return statement.getWarnings() != null;
        } catch (SQLException e) {
            if (!"57014".equals(e.getSQLState())) {
                throw e;
            }
            // The timeout came before the commit.
            return false;
        }
    }

    /** How many backends of a database wait for the standby or for a lock. */
    public int waiting(String database) {
        return server.query("postgres", "select pid from pg_stat_activity where datname = '" + database
                + "' and (wait_event = 'SyncRep' or wait_event_type = 'Lock')").size();
    }

    /**
     * Waits for a backend of a database to wait for the standby, and ends that wait.
     *
     * @param function {@code pg_cancel_backend} or {@code pg_terminate_backend}
     */
    public void interrupt(String database, String function) {
        await().atMost(Duration.ofSeconds(60)).until(() -> !server.query("postgres", "select " + function
                + "(pid) from pg_stat_activity where datname = '" + database + "' and wait_event = 'SyncRep'")
                .isEmpty());
    }

    @Override
    public void close() {
        server.execute("postgres", "alter system reset synchronous_standby_names");
        server.execute("postgres", "select pg_reload_conf()");
    }
}
