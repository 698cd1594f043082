package dev.highlander.bench.peers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.function.BiFunction;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.provider.jdbc.internal.AbstractJdbcStorageAccessor;
import net.javacrumbs.shedlock.support.StorageBasedLockProvider;

/**
 * ShedLock's JDBC provider with a holder's name of our choice.
 *
 * <p>{@code JdbcLockProvider} always names the holder after its host. The benchmark's contenders share one host, so with that provider each could
 * extend or shorten the other's lock, which cannot happen between two machines.
 */
final class NamedJdbcLockProvider extends StorageBasedLockProvider {
    /** The connections must be in auto-commit mode. */
    NamedJdbcLockProvider(DataSource connections, String holder) {
        super(new AbstractJdbcStorageAccessor("shedlock") {
            @Override
            protected String getHostname() {
                return holder;
            }

            @Override
            protected <T> T executeCommand(String sql, SqlFunction<PreparedStatement, T> command,
                    BiFunction<String, SQLException, T> onFailure) {
                try (Connection connection = connections.getConnection();
                        PreparedStatement statement = connection.prepareStatement(sql)) {
                    return command.apply(statement);
                } catch (SQLException e) {
                    return onFailure.apply(sql, e);
                }
            }
        });
    }
}
