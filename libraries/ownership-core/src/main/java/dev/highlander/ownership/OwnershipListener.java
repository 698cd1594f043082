package dev.highlander.ownership;

/**
 * Receives a call when this process gains a lease, and another when it loses it. The calls come in that order, one at a
 * time, on a thread of the elector.
 *
 * <p>{@link #gained} is called only after the fence has been raised. The elector does not compete for the lease again
 * until {@link #lost} has returned. If a method throws an exception, it is logged and otherwise ignored.
 */
public interface OwnershipListener {
    /**
     * Called when this process becomes the owner. Start the work on another thread and return, because {@link #lost} is
     * not called until this method has returned.
     *
     * @param ownership check it before each action, and send its epoch with each write
     */
    void gained(Ownership ownership);

    /**
     * Called when this process is no longer the owner. Stop the work, and return once it has stopped.
     *
     * <p>If the loss is {@linkplain Loss#planned() planned}, the elector releases the lease only after this method and
     * all actions in {@link Ownership#within} have finished or timed out. Until then you may make final writes with the
     * ownership's epoch, as long as {@link Ownership#remaining} is positive.
     *
     * @param ownership the ownership that was passed to {@link #gained}
     * @param loss the reason
     */
    void lost(Ownership ownership, Loss loss);

    /**
     * Called when a renewal fails. The ownership continues until its deadline, and the elector retries.
     *
     * @param ownership the one that is at risk
     * @param reason what failed
     */
    default void degraded(Ownership ownership, String reason) {}

    /**
     * Called when a renewal succeeds after earlier ones have failed.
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
