package dev.highlander.ownership.redis;

import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/** Unwraps and classifies the exceptions of Lettuce, the Redis client. */
final class Causes {
    private static final int DEEPEST = 10;

    /** Errors of a server that is not the primary. Inside a script's error they do not stand at the beginning. */
    private static final Pattern REPLICA = Pattern.compile("\\b(READONLY|MASTERDOWN)\\b");
    /** Errors of a server that takes no write from anybody at present. */
    private static final Pattern UNAVAILABLE = Pattern
            .compile("\\b(READONLY|MASTERDOWN|LOADING|CLUSTERDOWN|NOREPLICAS|MISCONF|OOM|BUSY)\\b");

    private Causes() {}

    /** Whether a server's error says that it is a replica. */
    static boolean isOfReplica(String error) {
        return REPLICA.matcher(error).find();
    }

    /** Whether a server's error is about its own state rather than about the request. */
    static boolean isOfUnavailableServer(String error) {
        return UNAVAILABLE.matcher(error).find();
    }

    /** The first cause that is not only a wrapper. */
    static Throwable of(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** The messages of a failure and its causes in one line, each once. Lettuce writes no passwords into them. */
    static String text(Throwable failure) {
        StringBuilder text = new StringBuilder();
        Throwable cause = of(failure);
        for (int depth = 0; cause != null && depth < DEEPEST; depth++, cause = cause.getCause()) {
            cause = of(cause);
            String message = cause.getMessage();
            String line = message == null ? cause.getClass().getSimpleName() : message;
            if (text.indexOf(line) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(line);
            }
        }
        return text.toString();
    }

    /** Whether a failure says that the server could not be reached, not that it refused. */
    static boolean isOfConnection(Throwable failure) {
        Throwable cause = of(failure);
        return cause instanceof IOException
                || (cause instanceof RedisException && !(cause instanceof RedisCommandExecutionException));
    }

    /** Whether a failure is a server's lasting refusal of a command. */
    static boolean isRefusal(Throwable failure) {
        Throwable cause = of(failure);
        String error = String.valueOf(cause.getMessage());
        return cause instanceof RedisCommandExecutionException
                && (error.startsWith("NOPERM") || error.startsWith("ERR"));
    }

    /** Passes on any failure but a {@linkplain #isRefusal refusal}. */
    static void requireRefusal(Throwable failure) {
        if (!isRefusal(failure)) {
            throw new CompletionException(of(failure));
        }
    }
}
