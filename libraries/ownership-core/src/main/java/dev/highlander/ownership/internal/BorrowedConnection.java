package dev.highlander.ownership.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * A connection set up for the store: auto-commit, an isolation level and a timeout. Closing restores its settings,
 * because not every pool does.
 */
public record BorrowedConnection(Connection connection, boolean autoCommit, int isolation, boolean isolationChanged,
        int networkTimeout)
        implements
            AutoCloseable {
    /** Takes over a connection at read committed, where each statement sees what was committed while it waited for a lock. */
    public static BorrowedConnection of(Connection connection, Duration timeout) throws SQLException {
        return of(connection, timeout, Connection.TRANSACTION_READ_COMMITTED);
    }

    /** Takes over a connection; closes it if that fails. */
    public static BorrowedConnection of(Connection connection, Duration timeout, int level) throws SQLException {
        try {
            int networkTimeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(Math.max(1, timeout.toMillis())));
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(true);
            int isolation = connection.getTransactionIsolation();
            if (isolation != level) {
                connection.setTransactionIsolation(level);
            }
            return new BorrowedConnection(connection, autoCommit, isolation, isolation != level, networkTimeout);
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    /** Rolls back an open transaction. */
    @Override
    public void close() throws SQLException {
        try (Connection borrowed = connection) {
            if (borrowed.isClosed()) {
                return;
            }
            if (!borrowed.getAutoCommit()) {
                borrowed.rollback();
                borrowed.setAutoCommit(true);
            }
            if (isolationChanged) {
                borrowed.setTransactionIsolation(isolation);
            }
            borrowed.setAutoCommit(autoCommit);
            borrowed.setNetworkTimeout(Runnable::run, networkTimeout);
        }
    }
}
