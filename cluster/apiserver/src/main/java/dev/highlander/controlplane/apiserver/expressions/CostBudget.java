package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.ast.CelExpr;
import dev.cel.runtime.CelEvaluationListener;
import org.jspecify.annotations.Nullable;

/** The runtime cost budget for one object's CEL rules, counted in evaluation steps. Not thread-safe. */
final class CostBudget implements CelEvaluationListener {
    /** The limit per rule evaluation, as in Kubernetes. */
    static final int PER_RULE = 1_000_000;
    /** The limit for all rules of an object, as in Kubernetes. */
    static final int PER_OBJECT = 10_000_000;

    private int ofRule = PER_RULE;
    private int ofObject = PER_OBJECT;

    /** Aborts an evaluation that has exceeded the budget. */
    static final class ExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ExhaustedException() {
            super("out of budget", null, false, false);
        }
    }

    /** Resets the per-rule budget. */
    void beginRule() {
        ofRule = PER_RULE;
    }

    /** Whether the per-rule or the per-object budget is used up. */
    boolean isExhausted() {
        return ofRule <= 0 || ofObject <= 0;
    }

    @Override
    public void callback(CelExpr expression, @Nullable Object value) {
        ofRule--;
        ofObject--;
        if (isExhausted()) {
            throw new ExhaustedException();
        }
    }
}
