package dev.highlander.controlplane.store;

/** The precondition of a {@link Change}, checked at commit time. */
public sealed interface Expectation {
    /** The key must not exist: a creation. */
    record Absent() implements Expectation {}

    /**
     * The key must have been last modified at exactly this revision: an update or a deletion.
     *
     * @param revision the revision that was read
     */
    record At(Revision revision) implements Expectation {}
}
