package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.expressions.WriteExpression;
import dev.highlander.controlplane.apiserver.expressions.WriteExpression.NoValueException;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions;
import dev.highlander.controlplane.apiserver.expressions.WriteExpressions.Result;
import dev.highlander.controlplane.apiserver.expressions.WriteFacts;
import java.util.ArrayList;
import java.util.List;

/**
 * The compiled {@code matchConditions} of a webhook or policy. A false condition takes precedence over errors in
 * others.
 *
 * @param all the conditions in order
 */
record MatchConditions(List<WriteExpression> all) {
    static final MatchConditions NONE = new MatchConditions(List.of());

    static MatchConditions compile(JsonNode conditions, WriteExpressions compiler) {
        if (conditions.isEmpty()) {
            return NONE;
        }
        List<WriteExpression> compiled = new ArrayList<>();
        conditions.forEach(
                condition -> compiled.add(compiler.compile(condition.path("expression").asText(), Result.BOOL)));
        return new MatchConditions(List.copyOf(compiled));
    }

    /**
     * Whether the request matches all conditions.
     *
     * @throws FailedException if none is false and one cannot be evaluated
     */
    boolean hold(WriteFacts facts) throws FailedException {
        List<String> failures = new ArrayList<>();
        for (WriteExpression condition : all) {
            try {
                if (!condition.holds(facts)) {
                    return false;
                }
            } catch (NoValueException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        if (!failures.isEmpty()) {
            throw new FailedException(
                    failures.size() == 1 ? failures.getFirst() : "[" + String.join(", ", failures) + "]");
        }
        return true;
    }

    /** A match condition could not be evaluated. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        FailedException(String message) {
            super(message);
        }
    }
}
