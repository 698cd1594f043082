package dev.highlander.ownership;

import java.time.Duration;

/**
 * Thrown when an action is rejected because the ownership has ended, is being handed over, or does not last for the
 * action's bound.
 *
 * <p>If it {@linkplain #isOver is over}, stop: the listener is notified when this process gains the lease again.
 * Otherwise retry later, since a renewal may still succeed and no listener is notified of that.
 */
public class OwnershipLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean over;

    /**
     * Creates the exception for a rejected action.
     *
     * @param lease the lease
     * @param epoch the epoch of the ownership
     * @param bound how long the action may take
     * @param remaining how long the ownership may still act; zero if it has ended
     */
    public OwnershipLostException(LeaseName lease, Epoch epoch, Duration bound, Duration remaining) {
        super(remaining.isZero()
                ? "lease " + lease + ": ownership with epoch " + epoch + " has ended or is being handed over"
                : "lease " + lease + ": action of up to " + bound + " refused, ownership with epoch " + epoch
                        + " lasts for " + remaining);
        this.over = remaining.isZero();
    }

    /**
     * Returns whether the ownership has ended or is being handed over; false if only too little time was left for the
     * action.
     */
    public boolean isOver() {
        return over;
    }
}
