package dev.highlander.resources.schema;

/** The kind of document a record is read from. */
public enum Dialect {
    /** A config file, where scalars are converted leniently, so {@code PORT: 8080} is a valid environment variable. */
    CONFIG_FILE,
    /** The spec of a custom resource: an API server has checked types already, and they are exact. */
    CUSTOM_RESOURCE
}
