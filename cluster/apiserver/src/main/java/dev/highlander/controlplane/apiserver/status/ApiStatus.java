package dev.highlander.controlplane.apiserver.status;

import dev.highlander.controlplane.apiserver.schema.FieldProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An API error, sent as a Kubernetes {@code Status}.
 *
 * @param code the HTTP status code
 * @param reason the machine-readable reason, such as {@code NotFound}; null where Kubernetes gives none
 * @param message the human-readable message
 * @param details the affected object and the causes, or null
 * @param continueToken a token to continue an expired list, or null
 */
public record ApiStatus(int code, @Nullable String reason, String message, @Nullable Details details,
        @Nullable String continueToken) {
    /** Creates a status without a continue token. */
    public ApiStatus(int code, @Nullable String reason, String message, @Nullable Details details) {
        this(code, reason, message, details, null);
    }

    /**
     * The {@code details} of a status.
     *
     * @param name the object's name, or null
     * @param group the API group, or null for the core group
     * @param kind the plural resource name, or the kind for validation errors; null if unknown
     * @param uid the object's UID, or null
     * @param causes the individual errors; may be empty
     * @param retryAfterSeconds the suggested retry delay, or 0 for none
     */
    public record Details(@Nullable String name, @Nullable String group, @Nullable String kind, @Nullable String uid,
            List<Cause> causes, int retryAfterSeconds) {
        /** Empty details. */
        public static final Details EMPTY = new Details(null, null, null, null, List.of(), 0);

        /** Copies the causes. */
        public Details {
            causes = List.copyOf(causes);
        }
    }

    /**
     * One cause of a failure.
     *
     * @param reason the machine-readable reason
     * @param message the human-readable message
     * @param field the field's path, or null
     */
    public record Cause(String reason, String message, @Nullable String field) {}

    /** Wraps this status in an exception. */
    public StatusException exception() {
        return new StatusException(this);
    }

    /** Returns a 400 error for a malformed request. */
    public static StatusException badRequest(String message) {
        return new ApiStatus(400, "BadRequest", message, null).exception();
    }

    /** Returns a 401 error for failed authentication. */
    public static StatusException unauthorized() {
        return new ApiStatus(401, "Unauthorized", "Unauthorized", null).exception();
    }

    /** Returns a 404 error for a missing object. */
    public static StatusException notFound(String group, String plural, String name) {
        return new ApiStatus(404, "NotFound", qualified(plural, group) + " \"" + name + "\" not found",
                details(name, group, plural)).exception();
    }

    /** Returns a 404 error for an unknown path. */
    public static StatusException noSuchResource() {
        return new ApiStatus(404, "NotFound", "the server could not find the requested resource", Details.EMPTY)
                .exception();
    }

    /** Returns a 405 error for a method that the path does not support. */
    public static StatusException methodNotAllowed() {
        return new ApiStatus(405, "MethodNotAllowed",
                "the server does not allow this method on the requested resource", Details.EMPTY).exception();
    }

    /** Returns a 406 error for an Accept header that cannot be satisfied. */
    public static StatusException notAcceptable(List<String> offered) {
        return new ApiStatus(406, "NotAcceptable",
                "only the following media types are accepted: " + String.join(", ", offered), Details.EMPTY)
                .exception();
    }

    /** Returns a 408 error for a client that sent its request too slowly. */
    public static StatusException requestTimeout(String message) {
        return new ApiStatus(408, "Timeout", message, null).exception();
    }

    /** Returns a 409 error for a name that is already in use. */
    public static StatusException alreadyExists(String group, String plural, String name) {
        return new ApiStatus(409, "AlreadyExists", qualified(plural, group) + " \"" + name + "\" already exists",
                details(name, group, plural)).exception();
    }

    /** Returns a 409 error for a concurrent modification or a failed precondition. */
    public static StatusException conflict(String group, String plural, String name, String why) {
        return new ApiStatus(409, "Conflict",
                "Operation cannot be fulfilled on " + qualified(plural, group) + " \"" + name + "\": " + why,
                details(name, group, plural)).exception();
    }

    /** Returns a 410 error for a compacted resourceVersion. */
    public static StatusException expired(String message) {
        return new ApiStatus(410, "Expired", message, null).exception();
    }

    /** Returns a 413 error for a body of more than {@code limit} bytes. */
    public static StatusException tooLarge(long limit) {
        return new ApiStatus(413, "RequestEntityTooLarge",
                "Request entity too large: limit is " + limit, null).exception();
    }

    /** Returns a 415 error for an unsupported Content-Type. */
    public static StatusException unsupportedMediaType(List<String> understood) {
        return new ApiStatus(415, "UnsupportedMediaType",
                "the body of the request was in an unknown format - accepted media types include: "
                        + String.join(", ", understood),
                null).exception();
    }

    /** Returns a 422 error with one cause per validation error. */
    public static StatusException invalid(String group, String kind, String name, List<FieldProblem> problems) {
        List<Cause> causes = problems.stream()
                .map(problem -> new Cause(problem.kind().reason(), problem.message(), problem.field()))
                .toList();
        String lines = problems.size() == 1
                ? problems.getFirst().line()
                : "[" + String.join(", ", problems.stream().map(FieldProblem::line).distinct().toList()) + "]";
        String message = qualifiedKind(kind, group) + " \"" + name + "\" is invalid: " + lines;
        return new ApiStatus(422, "Invalid", message,
                new Details(emptyToNull(name), emptyToNull(group), kind, null, causes, 0)).exception();
    }

    /** Returns a 403 error for a denial by authorization or admission. {@code name} may be empty. */
    public static StatusException forbidden(String group, String plural, String name, String why) {
        return new ApiStatus(403, "Forbidden",
                qualified(plural, group) + (name.isEmpty() ? "" : " \"" + name + "\"") + " is forbidden: " + why,
                details(name, group, plural)).exception();
    }

    /** Returns a 429 error with a retry delay. */
    public static StatusException tooManyRequests(String message, int retryAfterSeconds) {
        return new ApiStatus(429, "TooManyRequests", message,
                new Details(null, null, null, null, List.of(), retryAfterSeconds)).exception();
    }

    /** Returns a 503 error with a retry delay. */
    public static StatusException serviceUnavailable(String message, int retryAfterSeconds) {
        return new ApiStatus(503, "ServiceUnavailable", message,
                new Details(null, null, null, null, List.of(), retryAfterSeconds)).exception();
    }

    /** Returns a 504 error for a request that timed out in the server. */
    public static StatusException timeout(String message, int retryAfterSeconds) {
        return new ApiStatus(504, "Timeout", message,
                new Details(null, null, null, null, List.of(), retryAfterSeconds)).exception();
    }

    /** Returns a 500 error. */
    public static StatusException internal(String message) {
        return new ApiStatus(500, "InternalError", "Internal error occurred: " + message,
                new Details(null, null, null, null, List.of(new Cause("", message, null)), 0)).exception();
    }

    private static Details details(String name, String group, String plural) {
        return new Details(emptyToNull(name), emptyToNull(group), emptyToNull(plural), null, List.of(), 0);
    }

    private static String qualified(String plural, String group) {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    private static String qualifiedKind(String kind, String group) {
        return group.isEmpty() ? kind : kind + "." + group;
    }

    private static @Nullable String emptyToNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
