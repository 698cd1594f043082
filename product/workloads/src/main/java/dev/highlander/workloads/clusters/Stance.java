package dev.highlander.workloads.clusters;

/** What a controller is to do in its cluster. */
public sealed interface Stance {
    /** Workloads may run here: the tenant's owner may act, if it is here. */
    record Active() implements Stance {}

    /** Nobody's turn: what is here stays as it is. */
    record Idle() implements Stance {}

    /** This controller is the tenant's owner, but workloads may still run in another cluster. */
    record Waiting(String cluster) implements Stance {}

    /**
     * Workloads must not run here: those that do are to end.
     *
     * @param epoch the epoch of the tenant's owner in the other cluster; 0 if nobody has told, because the store does not answer
     * @param cluster the other cluster; empty if it is not known
     */
    record Evacuate(long epoch, String cluster) implements Stance {}
}
