package dev.highlander.ownership.simulator;

/** The kinds of events that a simulation counts. */
public enum Occurrence {
    /** An event of any kind was executed. */
    EVENTS,
    /** An elector became the owner. */
    ELECTIONS,
    /** An owner was asked to hand over. */
    HAND_OVERS,
    /** An ownership ended at its deadline. */
    EXPIRATIONS,
    /** The target accepted a write. */
    EFFECTS_ACCEPTED,
    /** The target rejected a write with a stale epoch. */
    EFFECTS_FENCED,
    /** A message was lost. */
    MESSAGES_LOST(true),
    /** A message arrived twice. */
    MESSAGES_DOUBLED(true),
    /** A message was delayed, and possibly reordered. */
    MESSAGES_LATE(true),
    /** A node was cut off from the store or the target, in one direction or both. */
    CUTS(true),
    /** Messages between a node and the store took much longer for a while. */
    SLOW_LINKS(true),
    /** A process was paused. */
    PAUSES(true),
    /** A host was suspended, which also stopped its monotonic clock. */
    SUSPENSIONS(true),
    /** A process crashed. */
    CRASHES(true),
    /** The store restarted with its data. */
    STORE_RESTARTS(true),
    /** The store was paused. */
    STORE_PAUSES(true),
    /** The store restarted with data loss. */
    STORE_LOSSES(true),
    /** A wall clock was set ahead or back. */
    CLOCK_JUMPS(true),
    /** The replica fell behind for a while. */
    REPLICA_STALLS(true),
    /** The primary failed, and its replica was promoted. */
    FAILOVERS(true),
    /** A replica was promoted while the old primary still served some clients. */
    SPLIT_BRAINS(true),
    /** An administrator killed the session of a live process. */
    SESSION_KILLS(true),
    /** A proxy or firewall closed the session of a live process. */
    SESSION_CUTS(true),
    /** A server reset all sessions, as PostgreSQL does after a backend crashes. */
    SESSION_SWEEPS(true),
    /** A Raft group was partitioned, or one link in it was cut. */
    PARTITIONS(true),
    /** A node took long to write its log. */
    SLOW_DISKS(true),
    /** The leader crashed, and nodes restarted during the following election. */
    FLUTTERS(true),
    /** A node lost its log. */
    LOGS_LOST(true),
    /** A leader was asked to hand over to another node. */
    TRANSFERS(true),
    /** A follower's connection to a live leader was refused. */
    REFUSALS(true),
    /** A watch was disconnected. */
    WATCH_BREAKS(true),
    /** A candidate received a spurious wake-up. */
    FALSE_WAKES(true),
    /** A compare-and-swap failed. */
    CONFLICTS,
    /** A node started an election in a new term. */
    TERMS,
    /** A node learned of a new leader. */
    LEADERS_FOLLOWED,
    /** A node took a snapshot and compacted its log. */
    SNAPSHOTS,
    /** A lagging follower installed the leader's snapshot. */
    STATES_SENT,
    /** A node without a log bootstrapped or joined the group. */
    ADMISSIONS,
    /** A membership change was started. */
    MEMBERS_CHANGED,
    /** A linearizable read was answered. */
    READS,
    /** A lease was taken over before it expired, because its holder's session had ended. */
    SESSION_TAKEOVERS,
    /** An owner gave up a valid lease because the target had seen a higher epoch. */
    REFUSED_OWNERS,
    /** An elector detected data loss in the store through an epoch regression. */
    REGRESSIONS;

    private final boolean fault;

    Occurrence() {
        this(false);
    }

    Occurrence(boolean fault) {
        this.fault = fault;
    }

    /** Whether it is a fault that was injected. */
    public boolean isFault() {
        return fault;
    }
}
