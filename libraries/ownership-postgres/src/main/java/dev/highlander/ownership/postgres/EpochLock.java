package dev.highlander.ownership.postgres;

import dev.highlander.ownership.Ownership;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Prevents a change of owner until an application's transaction ends, by locking the lease's row in
 * {@code leader_epochs}. Renewals do not write that row, so they are not blocked.
 */
final class EpochLock {
    private static final String SERIALIZATION_FAILURE = "40001";

    private EpochLock() {}

    static boolean acquire(Connection transaction, LeaseDatabase database, Ownership ownership) throws SQLException {
        try (PreparedStatement statement = transaction
                .prepareStatement("select set_config('idle_in_transaction_session_timeout', ?, true) from "
                        + database.qualified("leader_epochs") + " where key = ? and epoch = ? for share")) {
            statement.setString(1, Long.toString(Math.max(1, ownership.remaining().toMillis())));
            statement.setString(2, ownership.lease().value());
            statement.setLong(3, ownership.epoch().value());
            try (ResultSet row = statement.executeQuery()) {
                return row.next();
            }
        } catch (SQLException e) {
            // Above read committed, this is how the server says that the row has changed since the transaction began.
            if (SERIALIZATION_FAILURE.equals(e.getSQLState()) && isFromRowLock(e)) {
                return false;
            }
            throw e;
        }
    }

    /** The server translates its messages, but not the name of the routine that raised the error. */
    private static boolean isFromRowLock(SQLException failure) {
        ServerErrorMessage error = failure instanceof PSQLException fromDriver
                ? fromDriver.getServerErrorMessage()
                : null;
        return error != null && "ExecLockRows".equals(error.getRoutine());
    }
}
