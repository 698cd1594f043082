package dev.highlander.controlplane.apiserver.schema;

/**
 * A validation error, like Kubernetes' {@code field.Error}. It becomes a cause of a {@code 422 Invalid} Status.
 *
 * @param kind the error type
 * @param field the field's path
 * @param message the message without the path, for example {@code Invalid value: "x": must be …}
 */
public record FieldProblem(Kind kind, String field, String message) {
    /** The error types, each with its machine-readable reason and its message prefix. */
    public enum Kind {
        /** A required value is missing. */
        REQUIRED("FieldValueRequired", "Required value"),
        /** The value is malformed. */
        INVALID("FieldValueInvalid", "Invalid value"),
        /** The value is not one of the allowed ones. */
        NOT_SUPPORTED("FieldValueNotSupported", "Unsupported value"),
        /** The value must be unique and is not. */
        DUPLICATE("FieldValueDuplicate", "Duplicate value"),
        /** The value must not be given here. */
        FORBIDDEN("FieldValueForbidden", "Forbidden"),
        /** The value refers to something that is not there. */
        NOT_FOUND("FieldValueNotFound", "Not found"),
        /** The value is too long. */
        TOO_LONG("FieldValueTooLong", "Too long"),
        /** The list or map has too many items. */
        TOO_MANY("FieldValueTooMany", "Too many"),
        /** The value has the wrong type. */
        TYPE_INVALID("FieldValueTypeInvalid", "Invalid value");

        private final String reason;
        private final String words;

        Kind(String reason, String words) {
            this.reason = reason;
            this.words = words;
        }

        /** The reason of a status cause. */
        public String reason() {
            return reason;
        }

        /** How the message begins. */
        public String words() {
            return words;
        }
    }

    /** The message with its path, for example {@code spec.replicas: Invalid value: -1: must be …}. */
    public String line() {
        return field + ": " + message;
    }
}
