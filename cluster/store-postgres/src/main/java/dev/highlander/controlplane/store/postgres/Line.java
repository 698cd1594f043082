package dev.highlander.controlplane.store.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The connection of one thread: made when it is needed, and let go when anything fails on it, so that the next call gets another
 * one, perhaps to another server. There is no pool, because each of the few connections has one user for life.
 */
final class Line implements AutoCloseable {
    /** What is done on a connection. */
    interface Call<T> {
        T on(Connection connection) throws SQLException;
    }

    private final Database database;
    private final AtomicReference<@Nullable Connection> held = new AtomicReference<>();
    private volatile boolean closed;

    Line(Database database) {
        this.database = database;
    }

    /**
     * Makes the connection unless there is one. What fails here has not reached the log.
     *
     * @return whether it was made now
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

    /** Makes the connection unless there is one, and does something on it. */
    <T> T call(Call<T> call) throws SQLException {
        boolean _ = open();
        Connection connection = held.get();
        if (connection == null) {
            throw new SQLException("the store is closed");
        }
        try {
            return call.on(connection);
        } catch (SQLException | RuntimeException e) {
            letGo();
            throw e;
        }
    }

    /** Breaks off what is under way, from whatever thread. Idempotent. */
    @Override
    public void close() {
        closed = true;
        letGo();
    }

    private void letGo() {
        Connection connection = held.getAndSet(null);
        if (connection != null) {
            try {
                // Without a word to the server, which may not listen.
                connection.abort(Runnable::run);
            } catch (SQLException _) {
                // It was gone already.
            }
        }
    }
}
