package dev.highlander.testkit.history;

/** A client's request on one key. */
public sealed interface Action {
    /** A linearizable read. */
    record Read() implements Action {}

    /**
     * An unconditional write.
     *
     * @param value unique within the history
     */
    record Write(String value) implements Action {}

    /**
     * A compare-and-swap.
     *
     * @param value unique within the history
     * @param expected the revision that the key must have; 0 if it must be absent
     */
    record WriteIf(String value, long expected) implements Action {}
}
