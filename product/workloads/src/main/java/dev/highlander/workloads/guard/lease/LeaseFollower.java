package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.witness.Marker;
import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Takeover;
import dev.highlander.guard.internal.witness.Takeover.Obstacle;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseObserver;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.guard.lease.LeaseView.State;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.placement.Nodes;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Follows one Lease as a taker does, for one term. Not thread-safe.
 *
 * <p>A Lease whose renewals arrive by the watch or as heartbeats costs no request. One that has been quiet for half its duration is polled, so nothing depends
 * on the watch. A leader that does not hear the heartbeats asks the witnesses instead. What the watch has seen before the term counts, so a
 * new leader does not wait for the whole lease again.
 * An outage of the API server is no node loss: the holder gets a whole lease to renew after it, and kubelets two minutes to report.
 */
public final class LeaseFollower {
    private final String qualifiedName;
    private final LeaseObject object;
    private final Marker marker;
    private final WatchedLeases watch;
    private final TimeSource time;
    private final LeaseObserver observer;
    private final Takeover takeover;
    private volatile long recoveredAt;
    private OptionalLong failingSince = OptionalLong.empty();
    private @Nullable OutOfService outOfService;

    /** A view, and when to take the next. */
    public record Reading(LeaseView view, Duration pollAfter) {}

    /** Kept when the Node is deleted, which is what usually follows. */
    private record OutOfService(LeaseView.Holder holder, long since) {}

    /** A term may have begun because the API server was away, so {@code termStart} counts as the end of an outage unless the controller knows better. */
    public LeaseFollower(String namespace, String name, Function<String, LeaseObject> leases, WatchedLeases watch,
            Network network, long termStart, TimeSource time) {
        this.qualifiedName = namespace + "/" + name;
        this.object = leases.apply(name);
        this.marker = new Marker(leases.apply(PodLayout.markerName(name)));
        this.watch = watch;
        this.time = time;
        this.observer = new LeaseObserver(time);
        this.takeover = new Takeover(qualifiedName, network, time);
        this.recoveredAt = watch.connectedSince().orElse(termStart);
    }

    /** Reads the Lease. If it has been unchanged for its duration, this asks its witnesses for a clearance. */
    public Reading read(Duration duration, Instant now) {
        long began = time.nanos();
        try {
            return follow(duration, now);
        } catch (IOException e) {
            failingSince = OptionalLong.of(failingSince.orElse(began));
            throw ClientApi.unchecked(qualifiedName, e);
        }
    }

    /** Thread-safe. */
    public boolean isRecovering() {
        return time.since(recoveredAt).compareTo(Timings.RECOVERY) < 0;
    }

    /** For how long the node of a holder that has not renewed since has been known to be out of service, by a taint that is newer than its claim. */
    public Duration outOfServiceFor(LeaseView view, List<Pod> pods, Nodes nodes) {
        LeaseView.Holder holder = view.holder().orElse(null);
        if (outOfService != null && (!outOfService.holder.equals(holder) || isInService(outOfService.holder, nodes))) {
            outOfService = null;
        }
        if (outOfService == null && holder != null) {
            Optional<Taint> taint = nodes.named(holder.node()).flatMap(NodeView::outOfService);
            if (taint.isPresent() && isNewer(taint.get(), holder, pods)) {
                outOfService = new OutOfService(holder, time.nanos());
            }
        }
        return outOfService == null ? Duration.ZERO : time.since(outOfService.since);
    }

    /** Whether the holder's Node exists, and has no out-of-service taint. */
    private static boolean isInService(LeaseView.Holder holder, Nodes nodes) {
        NodeView view = nodes.named(holder.node()).orElse(null);
        return view != null && view.node().isPresent() && view.outOfService().isEmpty();
    }

    /** {@code kubectl taint} writes no time. But a taint that evicts the pod cannot have been there when it got the lease. */
    private static boolean isNewer(Taint taint, LeaseView.Holder holder, List<Pod> pods) {
        Optional<Instant> added = Timestamps.parse(taint.getTimeAdded());
        if (added.isPresent()) {
            return added.get().isAfter(holder.acquired());
        }
        return "NoExecute".equals(taint.getEffect()) && pods.stream().noneMatch(pod -> NodeFit.tolerates(pod, taint));
    }

    private Reading follow(Duration duration, Instant now) throws IOException {
        LeaseWatch.Seen latest = watch.latest(qualifiedName).orElse(null);
        LeaseWatch.Seen trusted = null;
        Duration poll = Timings.leasePoll(duration);
        // A lower epoch than before means that the watch is behind a direct read.
        if (latest != null && latest.record().epoch() >= observer.highestEpoch()) {
            Duration remainingTrust = trustedFor(latest, duration);
            if (remainingTrust.isPositive()) {
                trusted = latest;
                poll = remainingTrust;
            }
        }
        Optional<LeaseRecord> found = trusted != null ? Optional.of(trusted.record()) : object.read();
        // The holder could not renew either. Its run may have completed meanwhile, which only its agent and its kubelet know.
        if (failingSince.isPresent()
                && time.since(failingSince.getAsLong()).compareTo(Timings.lastThird(duration)) >= 0) {
            observer.restart();
            recoveredAt = time.nanos();
        }
        failingSince = OptionalLong.empty();
        if (found.isEmpty()) {
            LeaseRecord placeholder = takeover.placeholder(observer.placeholder(duration, now), marker);
            return new Reading(new LeaseView(State.MISSING, placeholder, Obstacle.NONE), poll);
        }
        LeaseRecord record = found.get();
        LeaseRecord shortened = takeover.observe(record);
        OptionalLong changedAt = trusted != null ? OptionalLong.of(trusted.at()) : unchangedSince(record);
        Duration left = changedAt.isPresent()
                ? observer.observe(shortened, duration, changedAt.getAsLong())
                : observer.observe(shortened, duration);
        Optional<LeaseRecord> released = watch.released(qualifiedName, record, now);
        if (released.isPresent() && takeover.isCurrent(record)) {
            return new Reading(new LeaseView(State.RELEASED, released.get(), Obstacle.NONE), poll);
        }
        return judge(record, left, duration, poll, now);
    }

    /** If the watch has delivered the very version that was just read: when it did, or the end of a later outage. */
    private OptionalLong unchangedSince(LeaseRecord record) {
        LeaseWatch.Seen seen = watch.latest(qualifiedName).orElse(null);
        if (seen == null || !seen.record().version().equals(record.version()) || !hasSameRenewal(seen, record)) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(seen.at() - recoveredAt > 0 ? seen.at() : recoveredAt);
    }

    private static boolean hasSameRenewal(LeaseWatch.Seen seen, LeaseRecord record) {
        return seen.record().time(Field.RENEWED).equals(record.time(Field.RENEWED));
    }

    /** For how much longer the watch's version can stand for a read. */
    private Duration trustedFor(LeaseWatch.Seen seen, Duration duration) {
        Duration sinceWrite = time.since(seen.at());
        if (WatchedLeases.hasMissedWrite(seen.record(), sinceWrite)) {
            return Timings.trust(duration).minus(sinceWrite);
        }
        Optional<Duration> silence = watch.silence(qualifiedName, seen.record(), sinceWrite);
        boolean asksWitnesses = takeover.obstacle() == Obstacle.VOUCHED
                || (silence.isEmpty() && sinceWrite.compareTo(duration) < 0);
        if (silence.isPresent()) {
            Duration remaining = Timings.trust(duration).minus(silence.get());
            if (remaining.isPositive()) {
                return remaining;
            }
        }
        return asksWitnesses ? Timings.witnessPoll(duration) : Duration.ZERO;
    }

    /** {@code unwritten} is how much longer the record must stay unchanged before its witnesses may be asked. */
    private Reading judge(LeaseRecord record, Duration unwritten, Duration duration, Duration poll, Instant now)
            throws IOException {
        Duration sinceWrite = timeSinceWrite(record);
        boolean missedWrite = WatchedLeases.hasMissedWrite(record, sinceWrite);
        Optional<Duration> silence = watch.silence(qualifiedName, record, sinceWrite);
        Duration leaseDuration = LeaseView.durationOf(record);
        Duration left = unwritten;
        if (silence.isPresent()) {
            Duration leftByHeartbeat = leaseDuration.minus(silence.get());
            if (leftByHeartbeat.compareTo(unwritten) > 0) {
                left = leftByHeartbeat;
            }
        }
        boolean asked = left.isZero() && !record.isFree();
        if (asked && takeover.remaining(record, marker, duration).isZero()) {
            LeaseRecord expired = silence.isPresent() ? record.lastHeardAt(now.minus(silence.get())) : record;
            return new Reading(new LeaseView(State.EXPIRED, expired, Obstacle.NONE), poll);
        }
        Obstacle obstacle = asked || silence.isEmpty() ? takeover.obstacle() : Obstacle.NONE;
        Duration next = left.isPositive() && left.compareTo(poll) < 0 ? left : poll;
        boolean vouched = obstacle == Obstacle.VOUCHED || watch.isVouching(qualifiedName);
        if (!vouched && obstacle != Obstacle.NONE && !record.isFree()) {
            return new Reading(new LeaseView(State.AWAITING_WITNESSES, record, obstacle), next);
        }
        // Between two writes, only heartbeats that were heard and have stopped show silence.
        boolean presumedAlive = !missedWrite && (silence.isEmpty() || obstacle == Obstacle.VOUCHED);
        LeaseView view = LeaseView.of(record, presumedAlive ? leaseDuration : left, vouched && missedWrite);
        return new Reading(view, next);
    }

    /** By the watch if it has delivered the record's renewal, or else by this follower's own reads. */
    private Duration timeSinceWrite(LeaseRecord record) {
        LeaseWatch.Seen seen = watch.latest(qualifiedName).orElse(null);
        if (seen != null && hasSameRenewal(seen, record)) {
            return time.since(seen.at());
        }
        return takeover.unchangedFor();
    }
}
