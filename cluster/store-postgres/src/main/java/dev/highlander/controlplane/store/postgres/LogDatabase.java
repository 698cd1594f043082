package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreException;
import dev.highlander.io.FileText;
import dev.highlander.postgres.Connections;
import dev.highlander.postgres.Schemas;
import dev.highlander.postgres.internal.Database;
import dev.highlander.postgres.internal.SqlErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/** Opens connections to the log's database, and turns its errors into messages. */
final class LogDatabase extends Database {
    private static final String DRIVERS_PREPARE_THRESHOLD = "5";

    private final PostgresStoreConfig config;
    /** The last one used, to keep it out of messages. */
    private volatile String password;

    LogDatabase(PostgresStoreConfig config) {
        super(config.schema(), config.answerTimeout());
        this.config = config;
        this.password = config.properties().getOrDefault("password", "");
    }

    PostgresStoreConfig config() {
        return config;
    }

    @Override
    protected String findSchema(Connection connection) throws SQLException {
        return Schemas.choose(connection, config.properties(), "highlander_log", Schema.HISTORY);
    }

    /** A data source that works through any pooler, because it uses no named prepared statements. */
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
            String current = file == null ? "" : FileText.read(file).strip();
            if (!current.isEmpty()) {
                password = current;
                properties.put("password", current);
            }
        } catch (IOException e) {
            throw new SQLException("the password file " + file + " cannot be read", "08001", e);
        }
        return properties;
    }

    /** A new connection, which is closed if a statement exceeds the response timeout. */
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

    /** An exception whose message names the operation, the cause and the remedy. */
    StoreException failure(String attempted, Throwable failure) {
        return new StoreException("PostgreSQL at " + config + ": " + attempted + ": " + reason(failure), failure);
    }

    /** Whether a retry cannot help, because only an administrator can remove the cause. */
    static boolean isForGood(Throwable failure) {
        return Stream.of("28", "3D", "42", "3F").anyMatch(SqlErrors.state(failure)::startsWith);
    }

    @Override
    protected String meaning(SQLException found) {
        String message = Connections.describe(found);
        return switch (SqlErrors.state(found)) {
            case "25006" ->
                "the server is read-only (" + message + "): it is a standby, or default_transaction_read_only is on";
            case "55P03" -> "another session holds a lock (" + message + "); look for it in pg_stat_activity";
            case "53100" -> "its disk is full (" + message + ")";
            case "42501" -> message + "; the role needs usage on schema " + schema()
                    + ", select, insert and delete on its tables highlander_log, highlander_snapshots and"
                    + " highlander_snapshot_parts, update on highlander_snapshots, and execute on its functions highlander_*";
            case "42883", "42P01", "3F000" -> message + "; the tables and functions in schema " + schema()
                    + " are incomplete: start once as a role that may create them";
            default -> SqlErrors.explain(found);
        };
    }

    @Override
    protected String masked(String text) {
        return SqlErrors.mask(text, password);
    }
}
