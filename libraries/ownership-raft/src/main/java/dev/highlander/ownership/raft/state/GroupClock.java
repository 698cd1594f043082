package dev.highlander.ownership.raft.state;

/**
 * The replicated clock by which a group's leases expire. It never runs faster than real time.
 *
 * <p>The leader timestamps each command with the group's time, and followers learn the time from the log. A new leader
 * continues from the latest timestamp that it has applied, plus the time on its own monotonic clock since it received
 * that entry. The entry was received after it and all earlier ones were timestamped, so the group's time can only fall
 * behind, by the replication delay. Counting from when the entry was applied would lengthen every failover, since a
 * failed leader's last entries are applied only after the election.
 *
 * <p>A lease therefore never expires until a full TTL has passed since its renewal was timestamped. The holder counts
 * from before it sent the renewal ({@code ElectorCore}, rule 3), so it stops first, provided that clock rates differ by
 * no more than the drift bound. Readings from different machines are never compared.
 *
 * <p>A leader does not adjust its clock to its own timestamps, since each adjustment would lose the commit latency. A
 * follower adjusts to every timestamp, so that its drift does not accumulate. The caller states whether a timestamp is
 * this node's own, because the term is not a reliable sign: a command accepted just before a leader change can be
 * timestamped just after it. A node that mistook the new term for its own would stop adjusting and run ahead of the
 * group.
 *
 * <p>All times are in nanoseconds. {@code local} is this process's monotonic clock, and all others are group time,
 * which starts at zero. Thread-safe.
 */
public final class GroupClock {
    // Both fields are guarded by this.
    private long base;
    private long baseSeen;

    /** Creates a clock that reads zero at the given local time. */
    public GroupClock(long local) {
        this.baseSeen = local;
    }

    /**
     * Records that a command with this timestamp was applied.
     *
     * @param own whether this process took the timestamp from {@link #now}; false if unknown
     * @param local when this process received the entry, or any later time
     */
    public synchronized void carriedOut(Stamp stamp, boolean own, long local) {
        if (!own) {
            base = Math.max(base, stamp.nanos());
            baseSeen = local;
        }
    }

    /** Sets the clock to the time of a restored snapshot. */
    public synchronized void restored(long nanos, long local) {
        base = nanos;
        baseSeen = local;
    }

    /**
     * Returns this node's estimate of the group's time, which is never ahead of the leader's by more than clock drift.
     * The leader uses it to timestamp commands.
     */
    public synchronized long now(long local) {
        return base + Math.max(0, local - baseSeen);
    }
}
