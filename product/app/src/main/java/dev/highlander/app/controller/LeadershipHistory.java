package dev.highlander.app.controller;

import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.LeadershipChange;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The leadership changes that this controller has observed, and their metrics. Thread-safe. */
final class LeadershipHistory {
    private static final int LIMIT = 200;

    private final String self;
    private final InstantSource clock;
    private final TimeSource time;
    private final HighlanderMetrics metrics;
    // The fields below are guarded by this.
    private final Deque<LeadershipChange> changes = new ArrayDeque<>();
    private long count;
    private long failovers;
    private long gainedAt;
    /** The current or last known leader; empty if there is none. */
    private String leader = "";
    private long leaderEpoch;
    /** When the leader was last known to live; when this controller lost leadership, if it was the leader. */
    private long aliveAt;
    /** Whether there has been no leader since this controller's unplanned loss of leadership. */
    private boolean orphaned;

    LeadershipHistory(String self, InstantSource clock, TimeSource time, HighlanderMetrics metrics) {
        this.self = self;
        this.clock = clock;
        this.time = time;
        this.metrics = metrics;
    }

    /**
     * Records the lease as a standby has read it.
     *
     * @param timeToLive how long a renewal lasts
     */
    synchronized void seen(Lease lease, Duration timeToLive) {
        HolderId holder = lease.holder();
        if (holder == null) {
            return;
        }
        Duration ago = timeToLive.minus(lease.remaining());
        aliveAt = time.nanos() - (ago.isNegative() ? 0 : ago.toNanos());
        if (lease.epoch().value() != leaderEpoch) {
            // The leader that this controller finds at its start does not count as a change.
            if (count > 0 || leaderEpoch > 0) {
                add(new LeadershipChange(clock.instant(), leader, holder.name(), "seen", lease.epoch().value()));
            }
            leader = holder.name();
            leaderEpoch = lease.epoch().value();
            orphaned = false;
        }
    }

    /**
     * Records that this controller has become the leader.
     *
     * @return the previous leader, if that was another controller; pass it to {@link #followed} later
     */
    synchronized Optional<Predecessor> gained(long epoch) {
        Duration since = time.since(aliveAt);
        metrics.gained();
        if (orphaned) {
            failedOver(since);
        }
        Optional<Predecessor> before = leader.isEmpty() || leader.equals(self)
                ? Optional.empty()
                : Optional.of(new Predecessor(leader, leaderEpoch, since));
        add(new LeadershipChange(clock.instant(), leader, self, "acquired", epoch));
        gainedAt = time.nanos();
        leader = self;
        leaderEpoch = epoch;
        orphaned = false;
        return before;
    }

    /**
     * The previous leader.
     *
     * @param since how long it had not been heard of when this one took over
     */
    record Predecessor(String name, long epoch, Duration since) {}

    /** Records whether the previous leader stepped down on purpose. */
    synchronized void followed(Predecessor before, boolean onPurpose) {
        if (!onPurpose) {
            failedOver(before.since);
        }
        LeadershipChange newest = changes.getFirst();
        if (newest.reason().equals("acquired") && newest.from().equals(before.name)) {
            changes.removeFirst();
            changes.addFirst(new LeadershipChange(newest.timestamp(), newest.from(), newest.to(),
                    onPurpose ? "handed over" : "leader lost", newest.epoch()));
        }
    }

    synchronized void lost(long epoch, Loss loss) {
        metrics.lost(time.since(gainedAt));
        orphaned = !loss.planned();
        aliveAt = time.nanos();
        leader = "";
        add(new LeadershipChange(clock.instant(), self, "", loss.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                epoch));
    }

    /** The lease was granted, but the fence knows a newer owner: nothing was taken over. */
    synchronized void refused() {
        metrics.failoverFailed();
    }

    synchronized List<LeadershipChange> newestFirst() {
        return List.copyOf(changes);
    }

    /** How often leadership changed. */
    synchronized long count() {
        return count;
    }

    /** How often leadership was taken over after it had been lost, not handed over. */
    synchronized long failovers() {
        return failovers;
    }

    private void failedOver(Duration since) {
        failovers++;
        metrics.failedOver(since);
    }

    private void add(LeadershipChange change) {
        changes.addFirst(change);
        count++;
        while (changes.size() > LIMIT) {
            changes.removeLast();
        }
    }
}
