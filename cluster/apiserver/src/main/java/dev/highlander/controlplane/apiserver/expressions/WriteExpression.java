package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.values.NullValue;
import dev.highlander.controlplane.apiserver.expressions.Expression.FailedException;
import org.jspecify.annotations.Nullable;

/** A compiled expression about a write. For any number of threads. */
public final class WriteExpression {
    private static final String OUT_OF_BUDGET = "validation failed due to running out of cost budget, no further validation "
            + "rules will be run";

    private final String source;
    private final Expression expression;

    WriteExpression(String source, Expression expression) {
        this.source = source;
        this.expression = expression;
    }

    /** The expression as written. */
    public String source() {
        return source;
    }

    /** An evaluation that has come to no value; the message is in Kubernetes' words. */
    public static final class NoValueException extends Exception {
        private static final long serialVersionUID = 1;

        NoValueException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Whether the expression is true of a write. */
    public boolean holds(WriteFacts facts) throws NoValueException {
        return Boolean.TRUE.equals(value(facts));
    }

    /** The text that the expression comes to, or null if it comes to null. */
    public @Nullable String text(WriteFacts facts) throws NoValueException {
        Object value = value(facts);
        return value.equals(NullValue.NULL_VALUE) ? null : value.toString();
    }

    Object value(WriteFacts facts) throws NoValueException {
        facts.budget().beginRule();
        try {
            return expression.evaluate(facts, facts.budget());
        } catch (FailedException e) {
            throw new NoValueException(facts.budget().isExhausted()
                    ? OUT_OF_BUDGET
                    : "expression '" + source + "' resulted in error: " + e.getMessage(), e);
        }
    }
}
