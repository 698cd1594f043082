package dev.highlander.app.guard;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import dev.highlander.app.lifecycle.PlainLog;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Sets the log levels of {@code lock}, which shares standard error with its command. Cron mails whatever is written there. */
final class LockLogging {
    /** Advice on the server's settings would be repeated with every command. {@code highlander doctor} gives it. */
    private static final String REDIS_ADVICE = "dev.highlander.ownership.redis.ServerAdvice";
    /** These warn of a failed connection, even if the next attempt succeeds in time. */
    private static final List<String> CONNECTION_LOGGERS = List.of(
            "dev.highlander.ownership.redis.Link",
            "dev.highlander.ownership.redis.SilenceWatch",
            "io.lettuce.core.protocol.ConnectionWatchdog",
            "dev.highlander.ownership.postgres.PostgresLeaseStore");

    private LockLogging() {}

    static void errorsOnly() {
        PlainLog.setLevel(Level.ERROR);
    }

    /**
     * Hides Redis's advice. Unless the level is INFO or finer, also hides the connection warnings: if a request for the
     * lease fails, {@code lock} prints the cause itself.
     */
    static void hideStoreWarnings() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(REDIS_ADVICE).setLevel(Level.ERROR);
            if (!context.getLogger(LockLogging.class).isInfoEnabled()) {
                CONNECTION_LOGGERS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
            }
        }
    }
}
