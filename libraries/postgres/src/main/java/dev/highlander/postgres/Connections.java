package dev.highlander.postgres;

import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;

/** Creates JDBC connections whose reads and writes always have a timeout. */
public final class Connections {
    private Connections() {}

    /**
     * Creates a data source.
     *
     * @param properties the JDBC driver's properties
     * @param timeout the timeout of each read and write, including the login; rounded up to seconds
     * @throws SQLException if the driver does not know a property
     */
    public static PGSimpleDataSource source(String jdbcUrl, Map<String, String> properties, Duration timeout)
            throws SQLException {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(jdbcUrl);
        Map<String, String> all = new HashMap<>(properties);
        all.putIfAbsent("socketFactory", ClientSocketFactory.class.getName());
        // Only Schemas needs it, and PgBouncer refuses it at login.
        all.remove(Schemas.SEARCH_PATH);
        for (Map.Entry<String, String> property : all.entrySet()) {
            source.setProperty(property.getKey(), property.getValue());
        }
        source.setSocketTimeout(Math.toIntExact(Math.max(1, timeout.plusMillis(999).toSeconds())));
        return source;
    }

    /** Returns an unconnected TCP socket whose timeout bounds writes, too. */
    public static Socket tcpSocket() {
        return new TcpSocket();
    }

    /**
     * Returns whether the connection goes through a pooler, so that session state must not be used. A pooler is
     * detected by the process id that it reports at login.
     */
    public static boolean isPooled(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select pg_backend_pid()")) {
            row.next();
            return row.getInt(1) != connection.unwrap(PGConnection.class).getBackendPID();
        }
    }

    /**
     * Returns a one-line description of a failure. It includes the cause, because the driver's own message is often
     * only "The connection attempt failed."
     */
    public static String describe(SQLException failure) {
        String message = firstLine(failure);
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException || cause instanceof SQLException) {
                String more = firstLine(cause);
                return message.contains(more) ? message : message + " " + more;
            }
        }
        return message;
    }

    private static String firstLine(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage().lines().findFirst().orElse("");
    }
}
