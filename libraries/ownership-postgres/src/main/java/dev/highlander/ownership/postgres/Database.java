package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.BorrowedConnection;
import dev.highlander.postgres.Connections;
import dev.highlander.postgres.Schemas;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** How the store's database is reached, and what its failures mean in words. */
final class Database {
    private static final int SHORTEST_SECRET = 4;

    private final PostgresLeaseStoreConfig config;
    private volatile String schema;

    Database(PostgresLeaseStoreConfig config) {
        this.config = config;
        this.schema = Objects.requireNonNullElse(config.schema(), "public");
    }

    PostgresLeaseStoreConfig config() {
        return config;
    }

    /** The schema of the tables; final once {@link #chooseSchema} has succeeded. */
    String schema() {
        return schema;
    }

    /** Finds out where the tables are or belong, unless that is configured. */
    void chooseSchema(Connection connection) throws SQLException {
        if (config.schema() == null) {
            schema = Schemas.choose(connection, config.properties(), "leader_locks", Schema.HISTORY);
        }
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

    /** A connection of its own; while it is made, the server must answer within the time for answers. */
    Connection connect(Map<String, String> additional) throws SQLException {
        return source(additional, config.answerTimeout()).getConnection();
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

    /**
     * A statement to put before one that locks rows. The server then gives up before the client does: a backend that waits for a lock does
     * not notice that its client has gone.
     */
    String lockTimeout() {
        return "select set_config('lock_timeout', '" + config.answerTimeout().toMillis() * 3 / 4 + "', true);";
    }

    /** The name of a function or table of ours. */
    String qualified(String name) {
        return "\"" + schema + "\"." + name;
    }

    /** The channel that tells of leases that have become free. */
    String channel() {
        return "highlander_leases_" + schema;
    }

    /** What failed, in one line: attempted, found, what to do. */
    LeaseStoreException failure(String attempted, Throwable failure) {
        SQLException found = sqlCause(failure);
        String what = found == null ? String.valueOf(failure.getMessage()) : meaning(found);
        return new LeaseStoreException("PostgreSQL at " + config.location() + ": " + attempted + ": " + masked(what),
                failure);
    }

    /** Whether the connection can't be used again, and another one may do better. */
    static boolean isConnectionFailure(SQLException failure) {
        SQLException found = sqlCause(failure);
        String state = found == null ? null : found.getSQLState();
        return state == null || state.startsWith("08") || state.startsWith("57P");
    }

    /** The first failure that tells a state: a pool wraps what the driver says. */
    static @Nullable SQLException sqlCause(Throwable failure) {
        SQLException found = null;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLException sql && (found == null || found.getSQLState() == null)) {
                found = sql;
            }
        }
        return found;
    }

    private String meaning(SQLException found) {
        String message = Connections.describe(found);
        String state = found.getSQLState() == null ? "" : found.getSQLState();
        return switch (state) {
            case "28P01", "28000" -> "login refused (" + message + "); check user, password and pg_hba.conf";
            case "3D000" -> message + "; create the database";
            case "25006" -> "the server is read-only (" + message
                    + "): default_transaction_read_only is on, or it is a standby. Leases are granted again when it takes writes";
            case "57014", "55P03" -> "not done in time (" + message + ")";
            case "42501" -> message + "; the role needs usage on schema " + schema
                    + ", select, insert, update and delete on its tables leader_locks, leader_epochs and leader_sessions,"
                    + " and execute on its functions highlander_*";
            case "42883", "42P01", "3F000" -> message + "; the tables and functions in schema " + schema
                    + " are incomplete: start the store once as a role that may create them";
            default -> state.startsWith("08") ? "no connection (" + message + ")" : message;
        };
    }

    private String masked(String text) {
        String password = config.properties().getOrDefault("password", "");
        return password.length() < SHORTEST_SECRET ? text : text.replace(password, "***");
    }

    /** Bounds what follows on this connection by the client's clock; when it has passed the connection is lost. */
    static void bound(Connection connection, Duration longest) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(Math.max(1, longest.toMillis())));
    }

    /** Takes the bound away. */
    static void unbound(Connection connection) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, 0);
    }
}
