package dev.highlander.ownership;

/**
 * A task that runs while its caller holds a lease. Pass it to {@link LeaseManager#tryRun} or
 * {@link LeaseManager#runOnce}.
 *
 * @param <E> the checked exception that the task may throw
 */
@FunctionalInterface
public interface ExclusiveTask<E extends Exception> {
    /**
     * Does the work on the caller's thread, which is interrupted if the ownership ends first.
     *
     * @param ownership the held lease; send its epoch with each write
     */
    void run(Ownership ownership) throws E;
}
