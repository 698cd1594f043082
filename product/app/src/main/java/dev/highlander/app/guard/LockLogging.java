package dev.highlander.app.guard;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Sets the log levels of {@code lock}, which shares standard error with its command. Cron mails whatever is written there. */
final class LockLogging {
    /** Advice on the server's settings would be repeated with every command. {@code highlander doctor} gives it. */
    private static final String REDIS_ADVICE = "dev.highlander.ownership.redis.ServerAdvice";
    /** A lock works without subscriptions, as when one sentinel is down. Lettuce warns even if its next attempt succeeds. */
    private static final List<String> CONNECTION_LOGGERS = List.of(
            "dev.highlander.ownership.redis.Subscriber",
            "io.lettuce.core.protocol.ConnectionWatchdog");

    private LockLogging() {}

    /** Hides Redis's advice and, unless the level is INFO or finer, the warnings that need not affect the lease. */
    static void hideStoreWarnings() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger(REDIS_ADVICE).setLevel(Level.ERROR);
            if (!context.getLogger(LockLogging.class).isInfoEnabled()) {
                CONNECTION_LOGGERS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
            }
        }
    }
}
