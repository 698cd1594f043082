package dev.highlander.resources.config;

/** The log's output format. */
public enum LogFormat {
    /** Plain text, for people to read. */
    text,
    /** JSON, for log collectors. */
    json
}
