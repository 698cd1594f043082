package dev.highlander.ownership;

/** When an elector has to do what: instants in nanoseconds, {@link #NEVER} for what is not due. */
final class Agenda {
    static final long NEVER = Long.MAX_VALUE;

    /** Waiting: ask for the lease. */
    long ask = NEVER;
    /** Releasing: repeat a release that failed. */
    long release = NEVER;
    /** Holding: renew. */
    long renew = NEVER;
    /** Raising: show the target the epoch (again). */
    long raise = NEVER;
    /** Raising: leave the lease to others. */
    long giveWay = NEVER;
    /** Releasing and lost: stop waiting for what is in flight. */
    long endDrain = NEVER;
    /** Holding: the ownership is over. */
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
