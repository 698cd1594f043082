package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the validation errors and warnings of a document, like Kubernetes' {@code field.ErrorList}. The lists are
 * allocated on first use.
 *
 * <p>Messages use Kubernetes' wording. Not thread-safe.
 */
public final class Problems {
    private List<FieldProblem> found = List.of();
    private List<String> warnings = List.of();
    private boolean settled;

    /** Whether no error was reported. */
    public boolean isEmpty() {
        return found.isEmpty();
    }

    /** All problems in the order in which they were found. */
    public List<FieldProblem> all() {
        return List.copyOf(found);
    }

    /**
     * Marks the end of the kind's own validation. From now on only an "Unsupported value" error is accepted, and only
     * if it is the first error. Kubernetes has no other generic checks for built-in types, and they would duplicate the
     * more specific errors.
     */
    public void settle() {
        settled = true;
    }

    /** Reverses {@link #settle}, so that all errors are accepted again. */
    public void unsettle() {
        settled = false;
    }

    /** Adds a warning for the client. Warnings do not make the document invalid. */
    public void warn(String warning) {
        if (warnings.isEmpty()) {
            warnings = new ArrayList<>();
        }
        warnings.add(warning);
    }

    /** All warnings in the order in which they were added. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Reports a missing required value. {@code detail} may be empty. */
    public void required(FieldPath path, String detail) {
        add(FieldProblem.Kind.REQUIRED, path, detail.isEmpty() ? "Required value" : "Required value: " + detail);
    }

    /** Reports an invalid value. */
    public void invalid(FieldPath path, JsonNode value, String detail) {
        add(FieldProblem.Kind.INVALID, path, "Invalid value: " + value + ": " + detail);
    }

    /** Reports an invalid string. */
    public void invalid(FieldPath path, String value, String detail) {
        invalid(path, TextNode.valueOf(value), detail);
    }

    /** Reports a value that is not among the supported ones. */
    public void notSupported(FieldPath path, JsonNode value, List<String> supported) {
        StringBuilder text = new StringBuilder("Unsupported value: ").append(value).append(": supported values: ");
        for (int i = 0; i < supported.size(); i++) {
            text.append(i == 0 ? "\"" : ", \"").append(supported.get(i)).append('"');
        }
        add(FieldProblem.Kind.NOT_SUPPORTED, path, text.toString());
    }

    /** Reports a duplicate value. */
    public void duplicate(FieldPath path, JsonNode value) {
        add(FieldProblem.Kind.DUPLICATE, path, "Duplicate value: " + value);
    }

    /** Reports a field that must not be set. */
    public void forbidden(FieldPath path, String detail) {
        add(FieldProblem.Kind.FORBIDDEN, path, "Forbidden: " + detail);
    }

    /** Reports a reference to something that does not exist. */
    public void notFound(FieldPath path, JsonNode value) {
        add(FieldProblem.Kind.NOT_FOUND, path, "Not found: " + value);
    }

    /** Reports a string longer than {@code limit} bytes. */
    public void tooLong(FieldPath path, int limit) {
        add(FieldProblem.Kind.TOO_LONG, path, "Too long: may not be more than " + limit + " bytes");
    }

    /** Reports a list or map with more than {@code limit} items. */
    public void tooMany(FieldPath path, int count, int limit) {
        add(FieldProblem.Kind.TOO_MANY, path, "Too many: " + count + ": must have at most " + limit + " items");
    }

    /** Reports an error with a custom message. */
    public void add(FieldProblem.Kind kind, FieldPath path, String message) {
        String field = path.toString();
        if (settled && (kind != FieldProblem.Kind.NOT_SUPPORTED || !found.isEmpty())) {
            return;
        }
        if (found.isEmpty()) {
            found = new ArrayList<>();
        }
        found.add(new FieldProblem(kind, field, message));
    }
}
