package dev.highlander.controlplane.node.probe;

/**
 * Applies a probe's success and failure thresholds to its results. Pure.
 *
 * @param verdict the effective result
 * @param last the latest result
 * @param run the number of consecutive results equal to the latest; 0 before the first
 */
record ProbeState(Verdict verdict, boolean last, int run) {
    /** A probe's effective result. */
    enum Verdict {
        /** A startup probe has reached neither threshold yet. */
        UNKNOWN,
        SUCCESS,
        FAILURE
    }

    /** A probe type, with its verdict before the first result. */
    enum Kind {
        STARTUP(Verdict.UNKNOWN),
        LIVENESS(Verdict.SUCCESS),
        READINESS(Verdict.FAILURE);

        private final Verdict initial;

        Kind(Verdict initial) {
            this.initial = initial;
        }

        /** The probe type's name in events. */
        String title() {
            return switch (this) {
                case STARTUP -> "Startup";
                case LIVENESS -> "Liveness";
                case READINESS -> "Readiness";
            };
        }
    }

    static ProbeState initial(Kind kind) {
        return new ProbeState(kind.initial, false, 0);
    }

    /** Restores a verdict after an agent restart. It holds until the probe's threshold overturns it. */
    static ProbeState restored(boolean good) {
        return new ProbeState(good ? Verdict.SUCCESS : Verdict.FAILURE, good, 0);
    }

    /** Returns the state after one more result. Thresholds are at least 1. */
    ProbeState after(boolean success, int successThreshold, int failureThreshold) {
        int inARow = run > 0 && last == success ? run + 1 : 1;
        int needed = Math.max(1, success ? successThreshold : failureThreshold);
        Verdict next = inARow < needed ? verdict : success ? Verdict.SUCCESS : Verdict.FAILURE;
        return new ProbeState(next, success, inARow);
    }
}
