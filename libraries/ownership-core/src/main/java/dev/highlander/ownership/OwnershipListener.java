package dev.highlander.ownership;

/**
 * Notified once of each gain of a lease and once of its loss, in this order, one call at a time.
 *
 * <p>Calls come on a thread of the elector, {@link #gained} only after the epoch is known and the fence raised. A new ownership is
 * not asked for before {@link #lost} of the old one has returned. An exception is logged and changes nothing.
 */
public interface OwnershipListener {
    /**
     * This process is the owner. Start the work elsewhere and return: {@link #lost} is not called until this has returned.
     *
     * @param ownership check it before each action, and send its epoch with each write
     */
    void gained(Ownership ownership);

    /**
     * This process is no longer the owner: stop, and return when everything has stopped.
     *
     * <p>If the loss is {@linkplain Loss#planned() planned}, the lease is released only when this returns and the actions inside
     * {@link Ownership#within} have ended, or their time is over; until then final writes may be made with the ownership's epoch
     * while {@link Ownership#remaining} is positive.
     *
     * @param ownership the same that was gained
     * @param loss why
     */
    void lost(Ownership ownership, Loss loss);

    /**
     * A renewal has failed; the ownership lasts until its deadline.
     *
     * @param ownership the one that is at risk
     * @param reason what failed
     */
    default void degraded(Ownership ownership, String reason) {}

    /**
     * A renewal has succeeded again.
     *
     * @param ownership the one that was at risk
     */
    default void recovered(Ownership ownership) {}

    /**
     * Called when the store has lost data. The elector waits one TTL, and then continues above the known epoch. Called
     * again if a higher epoch is discovered in that time.
     *
     * @param regression the granted and the known epoch
     */
    default void regressed(EpochRegression regression) {}
}
