package dev.highlander.bench.raft.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures a node's logging to standard error. It does so in code, because Logback permanently loads hundreds of
 * classes to parse an XML configuration.
 */
final class NodeLog {

    /** The system property for the log level: ERROR, WARN, INFO or DEBUG. */
    static final String LEVEL = "raft.node.log";

    private NodeLog() {}

    /**
     * Call this before anything is logged, and after saving {@link System#out} for responses. It redirects that stream,
     * which Logback uses by default.
     */
    static void begin() {
        System.setOut(System.err);
        LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
        logs.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.toLevel(System.getProperty(LEVEL), Level.WARN));
        // The client logs a stack trace for each attempt without a leader. The results already count those.
        logs.getLogger("org.apache.ratis.client").setLevel(Level.OFF);
    }
}
