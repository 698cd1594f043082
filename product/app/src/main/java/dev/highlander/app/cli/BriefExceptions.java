package dev.highlander.app.cli;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import org.slf4j.ILoggerFactory;

/** Ends a log line: with its exception's stack trace, or after {@link #begin} with only the messages of the exception and its causes. */
public final class BriefExceptions extends ThrowableProxyConverter {
    private static final String PROPERTY = "highlander.briefExceptions";

    /** For Logback. */
    public BriefExceptions() {}

    /** Omits stack traces from now on, unless the user has asked for more than warnings. */
    public static void begin(ILoggerFactory loggers) {
        if (loggers instanceof LoggerContext context && !context.getLogger(BriefExceptions.class).isInfoEnabled()) {
            context.putProperty(PROPERTY, "true");
        }
    }

    /** Whether stack traces are omitted. */
    public static boolean isActive(ILoggerFactory loggers) {
        return loggers instanceof LoggerContext context && context.getProperty(PROPERTY) != null;
    }

    @Override
    public String convert(ILoggingEvent event) {
        if (getContext().getProperty(PROPERTY) == null) {
            return System.lineSeparator() + super.convert(event);
        }
        StringBuilder causes = new StringBuilder();
        for (IThrowableProxy cause = event.getThrowableProxy(); cause != null; cause = cause.getCause()) {
            String type = cause.getClassName();
            causes.append(": ").append(type.substring(type.lastIndexOf('.') + 1));
            if (cause.getMessage() != null && causes.indexOf(cause.getMessage()) < 0) {
                causes.append(": ").append(cause.getMessage());
            }
        }
        return Printable.line(causes.toString()) + System.lineSeparator();
    }
}
