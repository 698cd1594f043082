package dev.highlander.app.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback to write to standard error, apart from a command's output. {@code HIGHLANDER_LOG_LEVEL} sets the
 * level.
 *
 * <p>Logback loads this class as a service, because parsing XML would add 0.2 s to every start. {@code
 * -Dlogback.configurationFile} still works.
 */
public final class PlainLog extends ContextAwareBase implements Configurator {
    private static final String OTHER_CONFIGURATION = "logback.configurationFile";

    private static final Map<String, Level> LEVELS = Map.of(
            "org.eclipse.jetty", Level.WARN,
            "io.fabric8", Level.WARN,
            // It logs every retry of every informer. We log the loss and the return of the API server once each.
            "io.fabric8.kubernetes.client.informers", Level.ERROR,
            // It warns, with a stack, of closing a port-forward that the other side has closed; the command reports why.
            "io.fabric8.kubernetes.client.jdkhttp.JdkWebSocketImpl", Level.ERROR,
            // It logs a stack trace for each refused connection. We log the leader and missing members ourselves.
            "org.apache.ratis", level("HIGHLANDER_RATIS_LOG_LEVEL", Level.ERROR),
            "org.apache.ratis.util.ExitUtils", Level.OFF,
            // It logs a stack trace for each request during an election. The caller gets that error anyway.
            "org.apache.ratis.client", Level.OFF,
            // The logger for a command's own messages under HIGHLANDER_LOG_FORMAT=json.
            "highlander", Level.INFO);

    /** For Logback. */
    public PlainLog() {}

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty(OTHER_CONFIGURATION) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        PatternLayout layout = new PatternLayout() {
            @Override
            public String doLayout(ILoggingEvent event) {
                return Journal.logPrefix(event.getLevel()) + super.doLayout(event);
            }
        };
        layout.setContext(context);
        layout.getInstanceConverterMap().put("end", BriefExceptions::new);
        layout.setPattern("%d{HH:mm:ss.SSS} %-5level %-20logger{0} %replace(%msg){'[\\p{Cc}&&[^\\n\\t]]', '?'}%end");
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> lines = new LayoutWrappingEncoder<>();
        lines.setContext(context);
        lines.setLayout(layout);
        lines.start();
        ConsoleAppender<ILoggingEvent> errors = new ConsoleAppender<>();
        errors.setContext(context);
        errors.setName("stderr");
        errors.setTarget(ConsoleTarget.SystemErr.getName());
        errors.setEncoder(lines);
        errors.start();
        LEVELS.forEach((name, level) -> context.getLogger(name).setLevel(level));
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        setLevel(context, level("HIGHLANDER_LOG_LEVEL", Level.WARN));
        root.addAppender(errors);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Sets the level of this process's log. Does nothing if SLF4J is not bound to Logback. */
    public static void setLevel(Level level) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            setLevel(context, level);
        }
    }

    /** Sets the log's level. Only Highlander's own loggers go below INFO: drivers log every packet there. */
    public static void setLevel(LoggerContext context, Level level) {
        boolean verbose = !level.isGreaterOrEqual(Level.INFO);
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(verbose ? Level.INFO : level);
        context.getLogger("dev.highlander").setLevel(verbose ? level : null);
    }

    private static Level level(String variable, Level usual) {
        return Level.toLevel(System.getenv(variable), usual);
    }
}
