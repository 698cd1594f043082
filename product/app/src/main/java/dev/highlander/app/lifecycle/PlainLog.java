package dev.highlander.app.lifecycle;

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
import dev.highlander.app.internal.log.BriefExceptions;
import java.util.Map;

/**
 * What is logged, and how: to standard error, so that what a command says stays apart from what it notes. {@code HIGHLANDER_LOG_LEVEL} says from
 * which level on.
 *
 * <p>Logback finds it as a service. To read the same from XML would take a fifth of a second of every start; with
 * {@code -Dlogback.configurationFile} it still does.
 */
public final class PlainLog extends ContextAwareBase implements Configurator {
    private static final String OTHER_CONFIGURATION = "logback.configurationFile";

    private static final Map<String, Level> LEVELS = Map.of(
            "org.eclipse.jetty", Level.WARN,
            "io.fabric8", Level.WARN,
            // It tells every try of every informer; our own wiring tells once that the API server is lost, and once that it is back.
            "io.fabric8.kubernetes.client.informers", Level.ERROR,
            // It warns, with a stack, of closing a port-forward that the other side has closed; the command reports why.
            "io.fabric8.kubernetes.client.jdkhttp.JdkWebSocketImpl", Level.ERROR,
            // Every refused connection to a node that is away, with its stack; who leads and who is missing is told by ours.
            "org.apache.ratis", level("HIGHLANDER_RATIS_LOG_LEVEL", Level.ERROR),
            "org.apache.ratis.util.ExitUtils", Level.OFF,
            // Each command that finds no leader, with its stack, while one is elected; who had sent it is told.
            "org.apache.ratis.client", Level.OFF,
            // What a command says to the person in front of it, where there is none: with HIGHLANDER_LOG_FORMAT=json.
            "highlander", Level.INFO);

    /** For Logback. */
    public PlainLog() {}

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty(OTHER_CONFIGURATION) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        PatternLayout layout = new PatternLayout();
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
