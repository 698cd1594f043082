package dev.highlander.bench.raft.faults;

import java.util.EnumSet;

/** The faults of the Raft suite, each with its group size, log storage and expected outcome. */
public enum RaftFault {
    /** The leader is killed, and restarted after the takeover. */
    KILL_LEADER("kill-leader", "leader killed (kill -9)", 3, Outcome.TAKEN_OVER),
    /** The leader is paused for three lease TTLs and until the takeover, and then resumed. */
    PAUSE_LEADER("pause-leader", "leader paused (SIGSTOP)", 3, Outcome.TAKEN_OVER),
    /** A follower is killed. */
    KILL_FOLLOWER("kill-follower", "follower killed (kill -9)", 3, Outcome.KEPT),
    /** The leader is partitioned in both directions. */
    CUT_LEADER("cut-leader", "leader cut off, both ways", 3, Outcome.TAKEN_OVER),
    /** The leader's outgoing traffic is dropped. */
    CUT_LEADER_OUT("cut-leader-out", "leader cut off, cannot send", 3, Outcome.TAKEN_OVER),
    /** The leader's incoming traffic is dropped. */
    CUT_LEADER_IN("cut-leader-in", "leader cut off, cannot receive", 3, Outcome.TAKEN_OVER),
    /** The leader and one follower in a group of five are killed together. */
    MINORITY("minority", "2 of 5 killed, with the leader", 5, Outcome.TAKEN_OVER),
    /** The leader and one follower in a group of three are killed together. No write may succeed until they return. */
    MAJORITY("majority", "2 of 3 killed, with the leader", 3, Outcome.NOTHING_ACCEPTED),
    /** The leader's disk stalls repeatedly. */
    SLOW_DISK("slow-disk", "leader's disk stalls", 3, Outcome.GOES_ON),
    /** Each node in turn takes a snapshot and is restarted gracefully. */
    ROLLING("rolling", "rolling restart", 3, Outcome.GOES_ON),
    /** All nodes are killed together and restarted, with their logs on disk. */
    CRASH_ALL("crash-all", "all killed at once, disk", 3, Outcome.GOES_ON),
    /** All nodes are killed together and restarted, with their logs on tmpfs. */
    CRASH_ALL_MEMORY("crash-all-memory", "all killed at once, memory", 3, Outcome.GOES_ON),
    /** The leadership is transferred repeatedly. */
    TRANSFER("transfer", "leadership handed over, 4 times", 3, Outcome.GOES_ON),
    /** The group scales from one node to three, five, and back to three. */
    SCALE("scale", "scale 1, 3, 5, 3", 5, Outcome.GOES_ON),
    /** Under mTLS, a follower is replaced by a process with a certificate from an untrusted CA. */
    FOREIGN("foreign", "foreign certificate", 3, Outcome.KEPT),
    /** The nodes' wall clocks jump by up to a day in either direction. */
    WALL_CLOCK("wall-clock", "wall clocks jump", 3, Outcome.KEPT),
    /** The leader's monotonic clock runs 0.5% slow and the others' 0.5% fast, and the leader is then partitioned. */
    DRIFT("drift", "clocks drift by 1 %, leader cut off", 3, Outcome.TAKEN_OVER),
    /** Some members' disks are full for a while. */
    FULL_DISK("full-disk", "disks full", 3, Outcome.GOES_ON),
    /** Some members' writes fail for a while; logs in memory. */
    FAILING_WRITE("failing-write", "writes fail, memory", 3, Outcome.GOES_ON),
    /** Some members lose power in the middle of an append. */
    TORN_TAIL("torn-tail", "last append torn", 3, Outcome.GOES_ON),
    /** The leader's disk accepts no write until the takeover. */
    HUNG_DISK("hung-disk", "leader's disk hangs", 3, Outcome.TAKEN_OVER),
    /** The leader's disk accepts writes only once in a lease TTL. */
    LAGGING_DISK("lagging-disk", "leader's disk too slow for a lease", 3, Outcome.TAKEN_OVER),
    /** All disks accept writes only once in a lease TTL. */
    LAGGING_DISKS("lagging-disks", "all disks too slow for a lease", 3, Outcome.NO_CIRCLING);

    /**
     * The expected outcome of a fault. Every fault must also cause no violation, and the group must recover afterwards.
     */
    public enum Outcome {
        /** Another node takes over and accepts writes during the fault. */
        TAKEN_OVER("NOT TAKEN OVER"),
        /** The owner does not change. */
        KEPT("OWNER CHANGED"),
        /** No write is accepted while the fault lasts. */
        NOTHING_ACCEPTED("ACCEPTED WITHOUT MAJORITY"),
        /** There is at most one election while the fault lasts. */
        NO_CIRCLING("LEADERSHIP CIRCLED"),
        /** Only recovery is required. */
        GOES_ON("DID NOT GO ON");

        private final String missed;

        Outcome(String missed) {
            this.missed = missed;
        }

        /** The report's label if the outcome did not occur. */
        String missed() {
            return missed;
        }
    }

    private final String id;
    private final String title;
    private final int nodes;
    private final Outcome outcome;

    RaftFault(String id, String title, int nodes, Outcome outcome) {
        this.id = id;
        this.title = title;
        this.nodes = nodes;
        this.outcome = outcome;
    }

    /** Its name on the command line and in JSON. */
    public String id() {
        return id;
    }

    /** Its name in the table. */
    public String title() {
        return title;
    }

    int nodes() {
        return nodes;
    }

    Outcome outcome() {
        return outcome;
    }

    /** Whether the logs are on disk instead of the default tmpfs. */
    boolean onDisk() {
        return this == CRASH_ALL || this == TORN_TAIL || usesOwnDisks();
    }

    /** Whether each node has a {@link StallingDisk}. */
    boolean usesOwnDisks() {
        return EnumSet.of(SLOW_DISK, FULL_DISK, HUNG_DISK, LAGGING_DISK, LAGGING_DISKS).contains(this);
    }

    /** Whether the nodes use mTLS. The other faults use plain text, which is easier to debug. */
    boolean usesTls() {
        return this == FOREIGN;
    }

    /** The initial number of members. */
    int initialNodes() {
        return this == SCALE ? 1 : nodes;
    }

    /** Whether each run needs a new group. */
    boolean needsNewGroup() {
        return this == SCALE;
    }
}
