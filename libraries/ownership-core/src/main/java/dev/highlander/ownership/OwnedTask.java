package dev.highlander.ownership;

/**
 * A task that runs in one process at a time, for as long as that process holds a lease. Pass it to
 * {@link Highlander#runAsLeader} or {@link Elector#runWhileOwner}.
 */
@FunctionalInterface
public interface OwnedTask {
    /**
     * Works until it is done. An interrupt means that the lease is lost: stop at once. A task that returns while it
     * holds the lease takes this process out of the election; after a loss it stays a candidate.
     *
     * @param ownership check it before each action, and send its epoch with each write
     * @throws Exception if the work fails; the lease is then handed over, and this process stays a candidate
     */
    void run(Ownership ownership) throws Exception;
}
