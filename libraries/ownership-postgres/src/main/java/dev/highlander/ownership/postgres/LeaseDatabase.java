package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.BorrowedConnection;
import dev.highlander.postgres.Connections;
import dev.highlander.postgres.Schemas;
import dev.highlander.postgres.internal.Database;
import dev.highlander.postgres.internal.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens connections to the store's database, and turns its errors into messages. */
final class LeaseDatabase extends Database {
    private static final Logger log = LoggerFactory.getLogger(LeaseDatabase.class);

    private final PostgresLeaseStoreConfig config;
    private volatile boolean starting = true;

    LeaseDatabase(PostgresLeaseStoreConfig config) {
        super(config.schema(), config.answerTimeout());
        this.config = config;
    }

    PostgresLeaseStoreConfig config() {
        return config;
    }

    @Override
    protected String findSchema(Connection connection) throws SQLException {
        return Schemas.choose(connection, config.properties(), "leader_locks", Schema.HISTORY);
    }

    /** Connections as they come from the driver, with some properties of their own and a timeout for each read and write. */
    PGSimpleDataSource source(Map<String, String> additional, Duration timeout) {
        Map<String, String> properties = new HashMap<>(config.properties());
        properties.putAll(additional);
        try {
            return Connections.source(config.url().jdbcUrl(), properties, timeout);
        } catch (SQLException e) {
            throw new IllegalArgumentException("databaseURL: " + masked(String.valueOf(e.getMessage())), e);
        }
    }

    /**
     * A new connection. While the store starts, it has the login timeout and one retry. Later it must be established within the
     * response timeout, so that another host is tried while the leases last.
     */
    Connection connect(Map<String, String> additional) throws SQLException {
        if (!starting) {
            return source(additional, config.answerTimeout()).getConnection();
        }
        DataSource source = source(additional, Collections.max(List.of(config.loginTimeout(), config.answerTimeout())));
        try {
            return source.getConnection();
        } catch (SQLException e) {
            if (!SqlErrors.isConnectionFailure(e)) {
                throw e;
            }
            log.debug("store=postgres event=connection-attempt-failed reason=\"{}\"", reason(e));
            return source.getConnection();
        }
    }

    /** Records that a request has been answered. */
    void started() {
        starting = false;
    }

    /** A connection for a short piece of work: from the application's data source if there is one, or else a new one. */
    BorrowedConnection borrow() throws SQLException {
        DataSource given = config.dataSource();
        Connection connection = given == null ? connect(Map.of()) : given.getConnection();
        try {
            String product = connection.getMetaData().getDatabaseProductName();
            if (!product.equals("PostgreSQL")) {
                throw new SQLException("the DataSource connects to " + product + ", expected PostgreSQL", "0A000");
            }
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
        return BorrowedConnection.of(connection, config.answerTimeout());
    }

    /** A statement to put before one that locks rows. */
    String setLockTimeout() {
        return "select " + lockTimeout() + ";";
    }

    /** The NOTIFY channel for leases that have become free. */
    String channel() {
        return "highlander_leases_" + schema();
    }

    /** An exception whose message names the operation, the cause and the remedy. */
    LeaseStoreException failure(String attempted, Throwable failure) {
        return new LeaseStoreException("PostgreSQL at " + config.location() + ": " + attempted + ": " + reason(failure),
                failure);
    }

    @Override
    protected String meaning(SQLException found) {
        String message = Connections.describe(found);
        return switch (SqlErrors.state(found)) {
            case "25006" -> "the server is read-only (" + message
                    + "): default_transaction_read_only is on, or it is a standby. Leases are granted again when it takes writes";
            case "57014", "55P03" -> "not done in time (" + message + ")";
            case "42501" -> message + "; the role needs usage on schema " + schema()
                    + ", select, insert, update and delete on its tables leader_locks, leader_epochs and leader_sessions,"
                    + " and execute on its functions highlander_*";
            case "42883", "42P01", "3F000" -> message + "; the tables and functions in schema " + schema()
                    + " are incomplete: run " + Schema.SCRIPT + " of Highlander as a role that may create them";
            default -> SqlErrors.explain(found);
        };
    }

    @Override
    protected String masked(String text) {
        return SqlErrors.mask(text, config.properties().getOrDefault("password", ""));
    }

    /** Sets the network timeout, after which the connection is closed. */
    static void bound(Connection connection, Duration longest) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(Math.max(1, longest.toMillis())));
    }

    /** Removes the network timeout. */
    static void unbound(Connection connection) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, 0);
    }
}
