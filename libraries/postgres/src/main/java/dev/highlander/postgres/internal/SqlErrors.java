package dev.highlander.postgres.internal;

import dev.highlander.postgres.Connections;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Classifies PostgreSQL's errors by their SQLSTATE, and adds the remedies that all stores share. */
public final class SqlErrors {
    /** Masking a shorter password would garble the message, and so reveal it. */
    private static final int MIN_MASKED_LENGTH = 4;

    private SqlErrors() {}

    /** The first exception in the chain that has an SQLSTATE, because a pool wraps the driver's exception. */
    public static @Nullable SQLException cause(Throwable failure) {
        SQLException found = null;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLException sql && (found == null || found.getSQLState() == null)) {
                found = sql;
            }
        }
        return found;
    }

    /** The SQLSTATE of a failure; empty if it has none. */
    public static String state(Throwable failure) {
        SQLException found = cause(failure);
        return found == null || found.getSQLState() == null ? "" : found.getSQLState();
    }

    /** Whether the server was unreachable or closed the connection, as opposed to rejecting a statement. */
    public static boolean isConnectionFailure(SQLException failure) {
        String state = state(failure);
        return state.isEmpty() || state.startsWith("08") || state.startsWith("57P");
    }

    /** The driver's message, with a remedy for a failed login or connection. */
    public static String explain(SQLException failure) {
        String message = Connections.describe(failure);
        String state = state(failure);
        return switch (state) {
            case "28P01", "28000" -> "login refused (" + message + "); check user, password and pg_hba.conf";
            case "3D000" -> message + "; create the database";
            default -> state.startsWith("08") ? "no connection (" + message + ")" : message;
        };
    }

    /** A message without the password. */
    public static String mask(String message, String password) {
        return password.length() < MIN_MASKED_LENGTH ? message : message.replace(password, "***");
    }
}
