package dev.highlander.ownership;

import java.util.EnumSet;
import java.util.Set;

/**
 * The states of an elector. {@link #next()} lists every transition.
 *
 * <pre>
 * WAITING ──► RAISING ──► OWNING ◄──► DEGRADED
 *    ▲                      │             │
 *    ├──────── RELEASING ◄──┼─────────────┤
 *    └──────── LOST ◄───────┴─────────────┘
 * </pre>
 */
public enum ElectorState {
    /** The lease is free or held by another process. */
    WAITING,
    /** The lease is granted, and the fence is being raised to the new epoch. */
    RAISING,
    /** This process is the owner, until the deadline. */
    OWNING,
    /** Still the owner, but renewals fail. The ownership ends at the deadline unless one succeeds. */
    DEGRADED,
    /** Handing over: no new action starts, running ones finish, and then the lease is released. */
    RELEASING,
    /** No longer the owner. It does not compete again until its running actions have ended. */
    LOST,
    /** The store has lost data and reissued an epoch. The elector waits one TTL, and then raises the store's epoch. */
    REGRESSED,
    /** The elector is closed. */
    STOPPED;

    /** Returns the states that may follow this one. */
    public Set<ElectorState> next() {
        return switch (this) {
            case WAITING -> EnumSet.of(RAISING, REGRESSED, STOPPED);
            case RAISING -> EnumSet.of(OWNING, RELEASING, WAITING, REGRESSED);
            case OWNING -> EnumSet.of(DEGRADED, RELEASING, LOST);
            case DEGRADED -> EnumSet.of(OWNING, RELEASING, LOST);
            case RELEASING -> EnumSet.of(WAITING, LOST, STOPPED);
            case LOST -> EnumSet.of(WAITING, STOPPED);
            case REGRESSED -> EnumSet.of(WAITING, STOPPED);
            case STOPPED -> EnumSet.noneOf(ElectorState.class);
        };
    }

    /** Returns whether the owner may begin to act in this state (and before its deadline). */
    public boolean mayAct() {
        return this == OWNING || this == DEGRADED;
    }
}
