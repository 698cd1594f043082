package dev.highlander.bench.raft.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's log, on its standard error. Set up in code: to read a file of XML, Logback loads hundreds of classes, which stay for as long as it runs. */
final class NodeLog {

    /** The system property with what is logged: ERROR, WARN, INFO or DEBUG. */
    static final String LEVEL = "raft.node.log";

    private NodeLog() {}

    /** Before anything is logged. Without a file Logback writes all to {@link System#out}, which the caller has taken for its answers by now. */
    static void begin() {
        System.setOut(System.err);
        LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
        logs.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.toLevel(System.getProperty(LEVEL), Level.WARN));
        // Each try that finds no leader, with its stack: their number is in the result.
        logs.getLogger("org.apache.ratis.client").setLevel(Level.OFF);
    }
}
