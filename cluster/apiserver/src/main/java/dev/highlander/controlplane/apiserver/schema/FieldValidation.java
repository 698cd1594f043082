package dev.highlander.controlplane.apiserver.schema;

/** The {@code fieldValidation} parameter: how unknown and duplicate fields are handled. */
public enum FieldValidation {
    /** The request is rejected. */
    STRICT,
    /** They are dropped with a warning. */
    WARN,
    /** They are dropped silently. */
    IGNORE
}
