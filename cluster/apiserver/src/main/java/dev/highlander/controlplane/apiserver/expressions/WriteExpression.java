package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.values.NullValue;
import dev.highlander.controlplane.apiserver.expressions.Expression.FailedException;
import org.jspecify.annotations.Nullable;

/** A compiled CEL expression of an admission policy or a webhook's match condition. Thread-safe. */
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

    /** A CEL evaluation error, with a message in Kubernetes' wording. */
    public static final class NoValueException extends Exception {
        private static final long serialVersionUID = 1;

        NoValueException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Evaluates the expression as a boolean. */
    public boolean holds(WriteFacts facts) throws NoValueException {
        return Boolean.TRUE.equals(value(facts));
    }

    /** Evaluates the expression as a string, which may be null. */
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
