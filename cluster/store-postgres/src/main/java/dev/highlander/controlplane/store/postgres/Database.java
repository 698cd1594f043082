package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreException;
import dev.highlander.postgres.Connections;
import dev.highlander.postgres.Schemas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/** How the log's database is reached, and what its failures mean in words. */
final class Database {
    private static final int SHORTEST_SECRET = 4;
    private static final String DRIVERS_PREPARE_THRESHOLD = "5";

    private final PostgresStoreConfig config;
    private volatile String schema;
    /** The last one used, to keep it out of messages. */
    private volatile String password;

    Database(PostgresStoreConfig config) {
        this.config = config;
        this.password = config.properties().getOrDefault("password", "");
        this.schema = Objects.requireNonNullElse(config.schema(), "public");
    }

    PostgresStoreConfig config() {
        return config;
    }

    /** The schema of the tables; final once {@link #chooseSchema} has succeeded. */
    String schema() {
        return schema;
    }

    /** Finds out where the tables are or belong, unless that is configured. */
    void chooseSchema(Connection connection) throws SQLException {
        if (config.schema() == null) {
            schema = Schemas.choose(connection, config.properties(), "highlander_log", Schema.HISTORY);
        }
    }

    /** Connections that pass any pooler: their statements have no names. */
    PGSimpleDataSource source(Duration timeout) throws SQLException {
        Map<String, String> properties = properties();
        try {
            PGSimpleDataSource source = Connections.source(config.url(), properties, timeout);
            source.setPrepareThreshold(0);
            return source;
        } catch (SQLException e) {
            throw new IllegalArgumentException("properties: " + masked(String.valueOf(e.getMessage())), e);
        }
    }

    private Map<String, String> properties() throws SQLException {
        Map<String, String> properties = new HashMap<>(config.properties());
        Path file = config.passwordFile();
        try {
            String current = file == null ? "" : Files.readString(file).strip();
            if (!current.isEmpty()) {
                password = current;
                properties.put("password", current);
            }
        } catch (IOException e) {
            throw new SQLException("the password file " + file + " cannot be read", "08001", e);
        }
        return properties;
    }

    /**
     * A new connection. Whatever is asked on it must be answered within the time for answers, or the connection is lost.
     */
    Connection connect() throws SQLException {
        Connection connection = source(config.answerTimeout()).getConnection();
        try {
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(config.answerTimeout().toMillis()));
            // Each statement sees what was committed while it waited.
            if (connection.getTransactionIsolation() != Connection.TRANSACTION_READ_COMMITTED) {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            }
            if (!Connections.isPooled(connection)) {
                ownSession(connection);
            }
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    private void ownSession(Connection connection) throws SQLException {
        connection.unwrap(PGConnection.class).setPrepareThreshold(Integer
                .parseInt(config.properties().getOrDefault("prepareThreshold", DRIVERS_PREPARE_THRESHOLD)));
        try (Statement statement = connection.createStatement()) {
            // It would cancel the wait for a synchronous standby, and readers would see a batch that a failover loses.
            statement.execute("set statement_timeout = 0");
        }
    }

    /**
     * An SQL expression that has the server give up waiting for a lock, for the rest of the transaction, before the client gives up: a
     * backend that waits does not notice that its client has gone.
     */
    String lockTimeout() {
        return "set_config('lock_timeout', '" + config.answerTimeout().toMillis() * 3 / 4 + "', true)";
    }

    /** The name of a table or function of ours. */
    String qualified(String name) {
        return "\"" + schema + "\"." + name;
    }

    /** What failed, in one line: attempted, found, what to do. */
    StoreException failure(String attempted, Throwable failure) {
        return new StoreException("PostgreSQL at " + config + ": " + attempted + ": " + reason(failure), failure);
    }

    /** Why something failed and what to do, in one line without secrets. */
    String reason(Throwable failure) {
        SQLException found = sqlCause(failure);
        return masked(found == null ? String.valueOf(failure.getMessage()) : meaning(found));
    }

    /** Whether it can't help to try again: nobody but an administrator changes it. */
    static boolean isForGood(Throwable failure) {
        SQLException found = sqlCause(failure);
        String state = found == null || found.getSQLState() == null ? "" : found.getSQLState();
        return state.startsWith("28") || state.startsWith("3D") || state.startsWith("42") || state.startsWith("3F");
    }

    /** Whether the server could not be asked, or ended the connection; otherwise it has answered, and refused. */
    static boolean isUnreachable(SQLException failure) {
        SQLException found = sqlCause(failure);
        String state = found == null ? null : found.getSQLState();
        return state == null || state.startsWith("08") || state.startsWith("57P");
    }

    private static @Nullable SQLException sqlCause(Throwable failure) {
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
            case "25006" ->
                "the server is read-only (" + message + "): it is a standby, or default_transaction_read_only is on";
            case "55P03" -> "another session holds a lock (" + message + "); look for it in pg_stat_activity";
            case "53100" -> "its disk is full (" + message + ")";
            case "42501" -> message + "; the role needs usage on schema " + schema
                    + ", select, insert and delete on its tables highlander_log, highlander_snapshots and"
                    + " highlander_snapshot_parts, update on highlander_snapshots, and execute on its functions highlander_*";
            case "42883", "42P01", "3F000" -> message + "; the tables and functions in schema " + schema
                    + " are incomplete: start once as a role that may create them";
            default -> state.startsWith("08") ? "no connection (" + message + ")" : message;
        };
    }

    private String masked(String text) {
        String secret = password;
        return secret.length() < SHORTEST_SECRET ? text : text.replace(secret, "***");
    }
}
