package dev.highlander.resources.config;

/** The log level. */
public enum LogLevel {
    /** Logs everything, including details for troubleshooting. */
    debug,
    /** Logs normal events, warnings and errors. */
    info,
    /** Logs warnings and errors. */
    warn,
    /** Logs only errors. */
    error
}
