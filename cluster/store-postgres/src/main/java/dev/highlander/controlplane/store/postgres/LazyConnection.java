package dev.highlander.controlplane.store.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One thread's database connection. It is opened on demand and discarded after any failure, so the next call
 * reconnects, possibly to another server. No pool is needed: each of the few connections has one user for life.
 */
final class LazyConnection implements AutoCloseable {
    /** An operation on a connection. */
    interface Call<T> {
        T on(Connection connection) throws SQLException;
    }

    private final LogDatabase database;
    private final AtomicReference<@Nullable Connection> held = new AtomicReference<>();
    private volatile boolean closed;

    LazyConnection(LogDatabase database) {
        this.database = database;
    }

    /**
     * Connects if necessary. A failure here means that nothing was sent to the log.
     *
     * @return whether a new connection was opened
     */
    boolean open() throws SQLException {
        if (held.get() != null) {
            return false;
        }
        if (closed) {
            throw new SQLException("the store is closed");
        }
        held.set(database.connect());
        if (closed) {
            close();
        }
        return true;
    }

    /** Runs the operation, connecting first if necessary. */
    <T> T call(Call<T> call) throws SQLException {
        boolean _ = open();
        Connection connection = held.get();
        if (connection == null) {
            throw new SQLException("the store is closed");
        }
        try {
            return call.on(connection);
        } catch (SQLException | RuntimeException e) {
            disconnect();
            throw e;
        }
    }

    /** Aborts any call in progress. Thread-safe and idempotent. */
    @Override
    public void close() {
        closed = true;
        disconnect();
    }

    private void disconnect() {
        Connection connection = held.getAndSet(null);
        if (connection != null) {
            try {
                // Skip the orderly shutdown: the server may be unresponsive.
                connection.abort(Runnable::run);
            } catch (SQLException _) {
                // Already closed.
            }
        }
    }
}
