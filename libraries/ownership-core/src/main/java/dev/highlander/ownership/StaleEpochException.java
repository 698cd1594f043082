package dev.highlander.ownership;

/**
 * Thrown when a {@link Fence} rejects a write because it has seen a higher epoch. The sender is no longer the owner: it
 * must stop, and call {@link Ownership#markFenced(StaleEpochException)}.
 */
public class StaleEpochException extends RuntimeException {
    private final LeaseName lease;
    private final Epoch epoch;
    private final Epoch highest;

    /**
     * Creates the exception for a rejected write.
     *
     * @param lease the write's lease
     * @param epoch the write's epoch
     * @param highest the highest epoch that the target has seen
     */
    public StaleEpochException(LeaseName lease, Epoch epoch, Epoch highest) {
        super("lease " + lease + ": effect with epoch " + epoch + " refused, epoch " + highest + " has been seen");
        this.lease = lease;
        this.epoch = epoch;
        this.highest = highest;
    }

    /** Returns the lease of the rejected write. */
    public LeaseName lease() {
        return lease;
    }

    /** Returns the epoch of the rejected write. */
    public Epoch epoch() {
        return epoch;
    }

    /** Returns the highest epoch that the target has seen. */
    public Epoch highest() {
        return highest;
    }
}
