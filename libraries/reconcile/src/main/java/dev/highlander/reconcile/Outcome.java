package dev.highlander.reconcile;

import java.time.Duration;

/** The result of a successful reconciliation. Either outcome resets the key's backoff. */
public sealed interface Outcome {
    /** Does not requeue the key: it is next reconciled when something changes. */
    static Outcome done() {
        return Done.INSTANCE;
    }

    /** Requeues the key after {@code delay}, even if nothing changes. */
    static Outcome again(Duration delay) {
        return new Again(delay);
    }

    /** The key is not requeued. */
    record Done() implements Outcome {
        private static final Done INSTANCE = new Done();
    }

    /**
     * The key is requeued, like controller-runtime's {@code RequeueAfter}.
     *
     * @param after the delay; zero or less puts the key at the back of the queue at once
     */
    record Again(Duration after) implements Outcome {}
}
