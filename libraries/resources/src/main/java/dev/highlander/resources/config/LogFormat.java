package dev.highlander.resources.config;

/** The log's output format. */
public enum LogFormat {
    /** For people. */
    text,
    /** For machines. */
    json
}
