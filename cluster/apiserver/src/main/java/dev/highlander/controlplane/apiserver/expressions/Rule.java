package dev.highlander.controlplane.apiserver.expressions;

import dev.highlander.controlplane.apiserver.schema.FieldProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A compiled entry of {@code x-kubernetes-validations}.
 *
 * @param source the rule's source text
 * @param condition the compiled rule
 * @param optionalOld its {@code optionalOldSelf}: whether it also runs without an old value
 * @param message the failure message, or empty
 * @param messageExpression the compiled {@code messageExpression}, or null
 * @param kind the error type, from {@code reason}
 * @param at its {@code fieldPath}; empty for the value itself
 */
record Rule(String source, Expression condition, boolean optionalOld, String message,
        @Nullable Expression messageExpression, FieldProblem.Kind kind, List<Step> at) {
    /**
     * A step of a path.
     *
     * @param name the field's name or the map's key
     * @param key whether it is a key of a map
     */
    record Step(String name, boolean key) {}

    /** Whether this is a transition rule that is skipped without an old value. */
    boolean needsOld() {
        return condition.usesOld() && !optionalOld;
    }

    /** The message for an evaluation error. */
    String failure(String error) {
        String name = message.isEmpty() ? source.strip() : message.strip();
        return error.startsWith("no such overload")
                ? "'" + error + "': call arguments did not match a supported operator, function or macro signature "
                        + "for rule: " + name
                : error + " evaluating rule: " + name;
    }

    /** The static message for a failed rule. */
    String words() {
        return message.isEmpty() ? "failed rule: " + source.strip() : message;
    }
}
