package dev.highlander.guard.agent;

import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a standby asks a live holder to hand over. Safety does not depend on it: the lease changes hands only by a release. Thread-safe.
 *
 * <ol>
 * <li>Nothing is asked while the workload is paused, or by a pod that could not take over.
 * <li>A holder that has been ready and stays unready is asked to hand over. Each request doubles the next wait, in case the cause is common to all pods.
 * <li>A program that has not been ready since its start is left alone until its startup or liveness probe gives up.
 * <li>A holder that a taint has evicted is asked at once, as it runs on until then if its kubelet is away.
 * <li>A pod that is newer than the holder, and of another revision, is a <i>canary</i>. It asks for the lease, and is not ready until its revision has
 * served, so the rollout keeps an old pod.
 * <li>If a canary's program fails, or needs much longer to start than the old revision did and its own probes allow, the old pod takes the lease back. The canary tries again after a back-off.
 * </ol>
 */
final class TakeOverPolicy {
    private static final Duration UNREADY_TIMEOUT = Duration.ofSeconds(15);
    /** Beyond twice the old revision's start. Without a probe that gives up, only time tells a broken revision from a slow one. */
    private static final Duration CANARY_START_TIMEOUT = Duration.ofSeconds(45);
    /** Assumed where that start was not observed. */
    private static final Duration LONGEST_START = Duration.ofMinutes(15);
    private static final Duration LONGEST_TIMEOUT = Duration.ofHours(1);
    /** A holder that has served for this long resets the back-off. */
    private static final Duration STABLE = Duration.ofMinutes(10);
    private static final ExponentialBackoff CANARY_RETRY = ExponentialBackoff.doubling(Duration.ofMinutes(5),
            Duration.ofHours(6));
    /** How long a canary leaves a free lease to the old pod, whose container may be restarting. */
    private static final Duration CANARY_DEFERRAL = Duration.ofSeconds(30);

    private final TimeSource time;
    private boolean proven;
    private boolean canary;
    /** How long this pod's revision has needed to become ready, at most. */
    private Optional<Duration> revisionStart = Optional.empty();
    private int canaryRuns;
    private long lastCanaryRun;
    private boolean invited;
    private OptionalLong deferringSince = OptionalLong.empty();
    private int requests;

    private Start start = new Start(-1, 0);
    private boolean holderServes;
    private boolean holderHasServed;
    private long holderUnchangedSince;

    /** What to ask of the holder. */
    enum Request {
        NONE(""),
        /** To hand over to this pod, which is to try its revision. */
        CANARY("this pod has a new revision"),
        /** To hand over to any standby. */
        UNREADY("it stays unready"),
        /** To hand over to any pod that waits. */
        EVICTED("its pod has been evicted");

        private final String reason;

        Request(String reason) {
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }

    /**
     * Another pod that holds the lease.
     *
     * @param hasServed whether it is known to have been ready since this start
     * @param outdated whether this pod has to prove its revision before the rollout may remove that one
     */
    record Holder(Start start, boolean serves, boolean hasServed, boolean sameRevision, boolean outdated,
            Probes probes, Duration heldFor) {}

    /** One start of the holder's program. A restart of its container may keep the epoch. */
    record Start(long epoch, int restarts) {}

    /**
     * The holder's startup and readiness probes.
     *
     * @param limit after how long the more patient one has reached its failure threshold
     * @param enforcedByStandby whether that is a startup probe which the kubelet runs as a readiness probe, and so does not act on
     */
    record Probes(Duration limit, boolean enforcedByStandby) {}

    /**
     * What else bears on a request.
     *
     * @param canTakeOver whether this pod waits at its gate, may run the program, and is on a node that Kubernetes hears from
     */
    record Situation(boolean paused, boolean canTakeOver) {
        boolean allowsRequest() {
            return !paused && canTakeOver;
        }
    }

    /** Of a pod whose revision is known to have served, or not. */
    TakeOverPolicy(boolean proven, TimeSource time) {
        this.proven = proven;
        this.time = time;
    }

    /** Takes note of the holder, and says what to ask of it. */
    synchronized Request observe(Holder holder, Situation situation) {
        // A holder gets its label a moment before its kubelet reports it ready, and the time of its start is no time of being unready.
        boolean hasJustServed = holder.hasServed && !holderHasServed;
        if (!holder.start.equals(start) || holder.serves != holderServes || hasJustServed) {
            holderHasServed &= holder.start.equals(start);
            start = holder.start;
            holderServes = holder.serves;
            holderUnchangedSince = time.nanos();
        }
        holderHasServed |= holder.serves || holder.hasServed;
        deferringSince = OptionalLong.empty();
        if (holder.sameRevision && holder.serves) {
            proven = true;
            revisionStart = revisionStart
                    .or(() -> Optional.of(Collections.min(List.of(holder.heldFor, LONGEST_START))));
        }
        canary = !proven && (canary || holder.outdated);
        Duration unchanged = time.since(holderUnchangedSince);
        boolean triesRevision = canary && !holder.sameRevision;
        if (!triesRevision && holder.serves && unchanged.compareTo(STABLE) >= 0) {
            requests = 0;
        }
        if (!situation.allowsRequest()) {
            return Request.NONE;
        }
        if (triesRevision) {
            boolean due = canaryRuns == 0 || time.since(lastCanaryRun).compareTo(CANARY_RETRY.delay(canaryRuns)) >= 0;
            return due && (holder.serves || unchanged.compareTo(UNREADY_TIMEOUT) >= 0) ? Request.CANARY : Request.NONE;
        }
        return !holder.serves && timeout(holder).filter(timeout -> unchanged.compareTo(timeout) >= 0).isPresent()
                ? Request.UNREADY
                : Request.NONE;
    }

    /** What to ask of a holder whose pod the taint manager is deleting. */
    Request observeEviction(Situation situation) {
        return situation.allowsRequest() ? Request.EVICTED : Request.NONE;
    }

    /** The request is in the Lease. */
    synchronized void asked(Request request) {
        invited = request == Request.CANARY;
        requests += request == Request.UNREADY ? 1 : 0;
    }

    /** This pod has got the lease. */
    synchronized void acquired() {
        invited = false;
        deferringSince = OptionalLong.empty();
        if (!proven) {
            canaryRuns++;
            lastCanaryRun = time.nanos();
        }
    }

    /** This pod's program has become ready, so long after it got the lease. */
    synchronized void served(Duration start) {
        revisionStart = Optional.of(start);
        proven = true;
        canary = false;
    }

    /** The old pod is gone, so there is nothing to fall back to. */
    synchronized void noFallback() {
        invited = true;
    }

    synchronized boolean isProven() {
        return proven;
    }

    synchronized boolean isCanary() {
        return canary;
    }

    /** Whether to leave a free lease to others for now. Asked whenever it could be taken. */
    synchronized boolean defers() {
        if (!canary || canaryRuns == 0 || invited) {
            return false;
        }
        deferringSince = OptionalLong.of(deferringSince.orElseGet(time::nanos));
        return time.since(deferringSince.getAsLong()).compareTo(CANARY_DEFERRAL) < 0;
    }

    /** For how long the holder may be unready; empty for ever. */
    private Optional<Duration> timeout(Holder holder) {
        if (holderHasServed) {
            return Optional.of(backedOff(UNREADY_TIMEOUT, Duration.ZERO));
        }
        if (holder.probes.enforcedByStandby) {
            return Optional.of(backedOff(UNREADY_TIMEOUT, holder.probes.limit));
        }
        return proven && !holder.sameRevision
                ? Optional.of(backedOff(CANARY_START_TIMEOUT.plus(revisionStart.orElse(LONGEST_START).multipliedBy(2)),
                        holder.probes.limit))
                : Optional.empty();
    }

    private Duration backedOff(Duration first, Duration atLeast) {
        return Collections
                .max(List.of(ExponentialBackoff.doubling(first, LONGEST_TIMEOUT).delay(requests + 1), atLeast));
    }
}
