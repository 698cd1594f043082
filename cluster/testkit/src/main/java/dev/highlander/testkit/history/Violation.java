package dev.highlander.testkit.history;

/**
 * A violation of a safety property.
 *
 * @param promise the violated property
 * @param text a one-line description
 */
public record Violation(Promise promise, String text) {
    /** The safety properties that are checked. */
    public enum Promise {
        /** Each read and write appears to take effect at one instant between its invocation and its response. */
        LINEARIZABLE,
        /** A term has at most one leader. */
        ONE_LEADER,
        /** No two nodes hold the leader's lease at once. */
        ONE_OWNER,
        /** Epochs strictly increase. */
        EPOCHS_GROW,
        /** Acknowledged writes survive on every node. */
        KEPT,
        /** Each write has exactly one revision, and revisions are unique and increasing. */
        REVISIONS_GROW,
        /** All nodes end in the same state. */
        REPLICAS_AGREE,
        /** The linearizability search finished within its memory limit. Otherwise the result is inconclusive. */
        DECIDED
    }

    @Override
    public String toString() {
        return promise + ": " + text;
    }
}
