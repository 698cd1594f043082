package dev.highlander.ownership;

/** Why an ownership ended. */
public enum Loss {
    /** The lease could not be renewed before the deadline: the store was unreachable, or this process was paused. */
    EXPIRED,
    /** The store reports that another process holds the lease, or that it was revoked. */
    TAKEN,
    /** A target rejected this epoch because it has seen a higher one, which means that the store has lost data. */
    SUPERSEDED,
    /** It was handed over on purpose. The elector stays a candidate. */
    HANDED_OVER,
    /** The elector was closed. */
    STOPPED;

    /**
     * Returns whether the ownership was given up on purpose. If so, the lease is still held while
     * {@link OwnershipListener#lost} runs, so final writes are possible.
     */
    public boolean planned() {
        return this == HANDED_OVER || this == STOPPED;
    }
}
