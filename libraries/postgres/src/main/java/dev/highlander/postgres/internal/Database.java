package dev.highlander.postgres.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The base class through which each PostgreSQL store finds the schema of its tables and turns SQL errors into messages.
 */
public abstract class Database {
    private final boolean schemaConfigured;
    private final Duration responseTimeout;
    private volatile String schema;

    /** Without a configured schema, call {@link #chooseSchema} before the first statement. */
    protected Database(@Nullable String schema, Duration responseTimeout) {
        this.schemaConfigured = schema != null;
        this.schema = Objects.requireNonNullElse(schema, "public");
        this.responseTimeout = responseTimeout;
    }

    /** The schema of the tables; final once {@link #chooseSchema} has succeeded. */
    public final String schema() {
        return schema;
    }

    /** Finds out where the tables are or belong, unless that is configured. */
    public final void chooseSchema(Connection connection) throws SQLException {
        if (!schemaConfigured) {
            schema = findSchema(connection);
        }
    }

    /** The schema-qualified name of a table or function. */
    public final String qualified(String name) {
        return "\"" + schema + "\"." + name;
    }

    /**
     * An SQL expression that has the server give up waiting for a lock, for the rest of the transaction, before the client gives up: a
     * backend that waits does not notice that its client has gone.
     */
    public final String lockTimeout() {
        return "set_config('lock_timeout', '" + responseTimeout.toMillis() * 3 / 4 + "', true)";
    }

    /** Why something failed and what to do, in one line without secrets. */
    public final String reason(Throwable failure) {
        SQLException found = SqlErrors.cause(failure);
        return masked(found == null ? String.valueOf(failure.getMessage()) : meaning(found));
    }

    /** The schema that has the store's tables, or should get them. */
    protected abstract String findSchema(Connection connection) throws SQLException;

    /** An error's message with the store's own remedy. */
    protected abstract String meaning(SQLException failure);

    /** The text without the password. */
    protected abstract String masked(String text);
}
