package dev.highlander.ownership.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides from samples of log indexes whether this member's disk is too slow to keep a lease, and who should lead
 * instead. Times are monotonic nanoseconds. No I/O; not thread-safe.
 *
 * <ol>
 * <li>An entry is late if it is unsynced for a third of the TTL, or two thirds of the request timeout.
 * <li>The disk is stalled once entries have been late over half a TTL, and until none has been for a TTL.
 * <li>A stalled leader yields only if a quorum of the others syncs four times as fast. So leadership does not circle
 *     among slow disks.
 * <li>It first rejects new commands, until the successor has its whole log. Otherwise another follower may get ahead,
 *     and refuse its vote.
 * </ol>
 */
final class DiskLatency {
    private static final int FASTER = 4;
    private static final Duration SHORTEST_PERIOD = Duration.ofMillis(50);

    private final long ttl;
    private final long limit;
    /** A command that waits for so long is of use to nobody. */
    private final long useless;
    private final Backlog own = new Backlog();
    private final Map<String, Backlog> followers = new TreeMap<>();
    private long firstLate;
    private @Nullable Long lastLate;

    DiskLatency(Duration ttl, Duration requestTimeout) {
        this.ttl = ttl.toNanos();
        this.limit = Math.min(ttl.toNanos() / 3, requestTimeout.toNanos() / 3 * 2);
        this.useless = Math.max(ttl.toNanos(), requestTimeout.toNanos());
    }

    /** How often {@link #observe} should be called. */
    Duration period() {
        return Duration.ofNanos(Math.max(SHORTEST_PERIOD.toNanos(), limit / 8));
    }

    /**
     * Takes a sample.
     *
     * @param last the index of the log's last entry
     * @param synced the last index on this member's disk
     * @param matched that of each other voter; empty unless this member leads
     */
    void observe(long last, long synced, Map<String, Long> matched, long now) {
        own.observe(last, synced, now);
        followers.keySet().retainAll(matched.keySet());
        matched.forEach(
                (id, index) -> followers.computeIfAbsent(id, ignored -> new Backlog()).observe(last, index, now));
        if (lastLate != null && now - lastLate > ttl) {
            lastLate = null;
        }
        if (own.waiting > limit) {
            if (lastLate == null) {
                firstLate = now - own.waiting;
            }
            lastLate = now;
        }
    }

    boolean isStalled() {
        return lastLate != null && lastLate - firstLate >= ttl / 2;
    }

    /** The time after which an entry is late. */
    Duration limit() {
        return Duration.ofNanos(limit);
    }

    /** Whether a leader should append nothing more: it is about to yield, or would only lengthen its followers' backlogs. */
    boolean rejectsCommands() {
        return own.waiting > useless || !fasterQuorum().isEmpty();
    }

    /** A fast follower with the whole log, if this member should yield now. */
    Optional<String> successor() {
        return fasterQuorum().stream().filter(follower -> follower.getValue().appended.isEmpty()).map(Map.Entry::getKey)
                .findFirst();
    }

    /** Empty unless this member is stalled, and the much faster followers are a quorum without it. */
    private List<Map.Entry<String, Backlog>> fasterQuorum() {
        if (!isStalled() || own.waiting <= limit) {
            return List.of();
        }
        List<Map.Entry<String, Backlog>> fast = followers.entrySet().stream()
                .filter(follower -> follower.getValue().latency() <= own.waiting / FASTER).toList();
        int voters = followers.size() + 1;
        return fast.size() * 2 > voters ? fast : List.of();
    }

    /** The entries that one member has yet to sync. */
    private static final class Backlog {
        /** Bounds the samples of a member that is down. */
        private static final int MAX_SAMPLES = 1_000;

        /** When each unsynced index was first seen as the log's last. */
        private final NavigableMap<Long, Long> appended = new TreeMap<>();
        private long synced = -1;
        /** For how long the oldest of them has waited. */
        private long waiting;
        /** What that was before the member's last progress. */
        private long waited;

        void observe(long last, long nowSynced, long now) {
            if (nowSynced != synced) {
                synced = nowSynced;
                waited = waiting;
            }
            if (appended.size() < MAX_SAMPLES) {
                appended.putIfAbsent(last, now);
            }
            appended.headMap(synced, true).clear();
            // A new leader may have truncated the log.
            appended.tailMap(last, false).clear();
            waiting = appended.isEmpty() ? 0 : now - appended.firstEntry().getValue();
        }

        long latency() {
            return Math.max(waiting, waited);
        }
    }
}
