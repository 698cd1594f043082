package dev.highlander.controlplane.store;

/** The requested revision has been compacted. The caller must relist at the newest revision. */
public final class CompactedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Revision requested;
    private final Revision oldest;

    public CompactedException(Revision requested, Revision oldest) {
        super("revision " + requested + " has been compacted, the oldest kept is " + oldest);
        this.requested = requested;
        this.oldest = oldest;
    }

    public Revision requested() {
        return requested;
    }

    /** The oldest revision that was still available. */
    public Revision oldest() {
        return oldest;
    }
}
