package dev.highlander.ownership.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;

/** The kind of exception that ended a scheduled run, which decides whether the run is repeated. */
public enum RunFailure {
    /** The task threw {@link RunAbandonedException}. */
    SHUTDOWN,
    /** The task's thread was interrupted. */
    INTERRUPT,
    /** The task could not get a SQL connection. */
    DATABASE_UNREACHABLE,
    /** A statement outlasted the driver's socket timeout, which drivers report as a broken connection. */
    SOCKET_TIMEOUT,
    /** A SQL connection broke while the task used it. */
    CONNECTION_BROKEN,
    /** Anything else: the task has failed by itself. */
    OTHER;

    private static final int DEEPEST_CAUSE = 16;

    /** Looks at an exception, its causes, and what they suppressed. */
    public static RunFailure of(Throwable failure) {
        if (failure instanceof RunAbandonedException) {
            return SHUTDOWN;
        }
        List<Throwable> all = new ArrayList<>();
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++, cause = cause.getCause()) {
            all.add(cause);
            all.addAll(List.of(cause.getSuppressed()));
        }
        if (all.stream().anyMatch(InterruptedException.class::isInstance)) {
            return INTERRUPT;
        }
        if (all.stream().noneMatch(RunFailure::isSqlConnectionError)) {
            return OTHER;
        }
        if (all.stream().anyMatch(RunFailure::isFailureToConnect)) {
            return DATABASE_UNREACHABLE;
        }
        return all.stream().anyMatch(SocketTimeoutException.class::isInstance) ? SOCKET_TIMEOUT : CONNECTION_BROKEN;
    }

    /** Whether the task lost its SQL connection, or got none. */
    public boolean isConnectionLoss() {
        return this == DATABASE_UNREACHABLE || this == SOCKET_TIMEOUT || this == CONNECTION_BROKEN;
    }

    /** SQL state 08 is a connection failure, and 57P01 to 57P03 are PostgreSQL's shutdown, crash and start. */
    private static boolean isSqlConnectionError(Throwable failure) {
        return failure instanceof SQLRecoverableException || failure instanceof SQLTransientConnectionException
                || hasState(failure, "08...|57P0[123]");
    }

    /** MySQL's drivers have one state for all connection failures, so the cause decides. A pool's timeout has no I/O error as its cause. */
    private static boolean isFailureToConnect(Throwable failure) {
        return hasState(failure, "0800[14]|57P03") || failure instanceof ConnectException
                || failure instanceof NoRouteToHostException || failure instanceof UnknownHostException
                || (failure instanceof SocketTimeoutException
                        && "connect timed out".equalsIgnoreCase(failure.getMessage()))
                || (failure instanceof SQLTransientConnectionException && !(failure.getCause() instanceof IOException));
    }

    private static boolean hasState(Throwable failure, String pattern) {
        return failure instanceof SQLException sql && String.valueOf(sql.getSQLState()).matches(pattern);
    }
}
