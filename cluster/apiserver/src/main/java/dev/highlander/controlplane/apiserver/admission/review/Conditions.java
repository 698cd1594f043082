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
 * What must be true of a write besides its resource ({@code matchConditions}): one that is false outweighs any that fail.
 *
 * @param all the conditions in order
 */
record Conditions(List<WriteExpression> all) {
    static final Conditions NONE = new Conditions(List.of());

    static Conditions compile(JsonNode conditions, WriteExpressions compiler) {
        if (conditions.isEmpty()) {
            return NONE;
        }
        List<WriteExpression> compiled = new ArrayList<>();
        conditions.forEach(
                condition -> compiled.add(compiler.compile(condition.path("expression").asText(), Result.BOOL)));
        return new Conditions(List.copyOf(compiled));
    }

    /**
     * Whether a write is meant.
     *
     * @throws FailedException if that cannot be told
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

    /** Nobody can tell whether the write is meant. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        FailedException(String message) {
            super(message);
        }
    }
}
