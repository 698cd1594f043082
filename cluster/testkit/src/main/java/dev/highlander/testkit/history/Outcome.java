package dev.highlander.testkit.history;

/** The result of an operation, as the client saw it. */
public sealed interface Outcome {
    /**
     * The operation succeeded.
     *
     * @param entry the entry that was read or written
     */
    record Done(Entry entry) implements Outcome {}

    /**
     * A compare-and-swap failed its precondition.
     *
     * @param present the key's actual entry
     */
    record Refused(Entry present) implements Outcome {}

    /** The operation definitely did not and will not take effect. */
    record Failed() implements Outcome {}

    /**
     * The outcome is indeterminate, as after a timeout: the operation may have taken effect, may do so later, or never.
     */
    record Unknown() implements Outcome {}
}
