package dev.highlander.ownership;

/**
 * The times at which an elector's next actions are due, such as renewing the lease. Each is a reading of the elector's
 * clock in nanoseconds, or {@link #NEVER} if the action is not scheduled.
 */
final class Agenda {
    static final long NEVER = Long.MAX_VALUE;

    /** When a waiting elector next requests the lease. */
    long ask = NEVER;
    /** When to retry a failed release. */
    long release = NEVER;
    /** When the holder next renews the lease. */
    long renew = NEVER;
    /** When to raise the fence, or to retry that. */
    long raise = NEVER;
    /** When to stop trying to raise the fence, and release the lease. */
    long giveWay = NEVER;
    /** When to stop waiting for running actions, after a loss or during a hand-over. */
    long endDrain = NEVER;
    /** When the ownership ends, unless the lease is renewed. */
    long deadline = NEVER;

    /** The next instant at which something is due. */
    long next(ElectorState state, boolean releaseSent, Calls calls, DataLossRecovery recovery) {
        boolean awaiting = calls.isAwaiting();
        long overdue = awaiting ? calls.overdueAt() : NEVER;
        long releasing = awaiting ? overdue : release;
        long renewing = awaiting ? overdue : renew;
        return switch (state) {
            case WAITING -> awaiting ? overdue : ask;
            case REGRESSED -> Math.min(deadline, awaiting ? overdue : recovery.dueAt());
            case RAISING -> Math.min(Math.min(deadline, renewing), Math.min(raise, giveWay));
            case OWNING, DEGRADED -> Math.min(deadline, renewing);
            case RELEASING -> Math.min(deadline, releaseSent ? releasing : Math.min(endDrain, renewing));
            case LOST -> endDrain;
            case STOPPED -> NEVER;
        };
    }
}
