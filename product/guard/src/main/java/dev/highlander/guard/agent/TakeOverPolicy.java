package dev.highlander.guard.agent;

import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides when a standby asks a live holder to hand over. Safety does not depend on it: the lease changes hands only by a release. Thread-safe.
 *
 * <ol>
 * <li>A holder that stays unready is asked to hand over. Each request doubles the next wait, in case the cause is common to all pods.
 * <li>A pod that is newer than the holder, and of another revision, is a <i>canary</i>. It asks for the lease, and is not ready until its revision has
 * served, so the rollout keeps an old pod.
 * <li>If a canary's program fails, or does not become ready, the old pod takes the lease back. The canary tries again after a back-off.
 * </ol>
 */
final class TakeOverPolicy {
    private static final Duration UNREADY_TIMEOUT = Duration.ofSeconds(15);
    /** For a program that has not been ready yet, and whose probes do not say how long it needs. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    /** The same for a canary, beyond twice the time that the old revision needed. */
    private static final Duration CANARY_START_TIMEOUT = Duration.ofSeconds(45);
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
    private Duration ownStart = Duration.ZERO;
    private int canaryRuns;
    private long lastCanaryRun;
    private boolean invited;
    private OptionalLong deferringSince = OptionalLong.empty();
    private int requests;

    private long epoch = -1;
    private boolean holderServes;
    private boolean holderHasServed;
    private long holderUnchangedSince;

    /** What to ask of the holder. */
    enum Request {
        NONE,
        /** To hand over to this pod, which is to try its revision. */
        CANARY,
        /** To hand over to any standby. */
        UNREADY
    }

    /**
     * Another pod that holds the lease.
     *
     * @param hasServed whether it is known to have been ready with this epoch
     * @param outdated whether this pod has to prove its revision before the rollout may remove that one
     * @param startTimeout how long its probes allow it to start
     */
    record Holder(long epoch, boolean serves, boolean hasServed, boolean sameRevision, boolean outdated,
            Duration startTimeout) {}

    /** Of a pod whose revision is known to have served, or not. */
    TakeOverPolicy(boolean proven, TimeSource time) {
        this.proven = proven;
        this.time = time;
    }

    /** Takes note of the holder, and says what a standby that waits at its gate should ask of it. */
    synchronized Request observe(Holder holder) {
        if (holder.epoch != epoch || holder.serves != holderServes) {
            holderHasServed &= holder.epoch == epoch;
            epoch = holder.epoch;
            holderServes = holder.serves;
            holderUnchangedSince = time.nanos();
        }
        holderHasServed |= holder.serves || holder.hasServed;
        deferringSince = OptionalLong.empty();
        proven |= holder.sameRevision && holder.serves;
        canary = !proven && (canary || holder.outdated);
        Duration unchanged = time.since(holderUnchangedSince);
        if (canary && !holder.sameRevision) {
            boolean due = canaryRuns == 0 || time.since(lastCanaryRun).compareTo(CANARY_RETRY.delay(canaryRuns)) >= 0;
            return due && (holder.serves || unchanged.compareTo(UNREADY_TIMEOUT) >= 0) ? Request.CANARY : Request.NONE;
        }
        if (holder.serves) {
            requests = unchanged.compareTo(STABLE) >= 0 ? 0 : requests;
            return Request.NONE;
        }
        return unchanged.compareTo(timeout(holder)) >= 0 ? Request.UNREADY : Request.NONE;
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

    /** This pod's program has become ready, so long after its start. */
    synchronized void served(Duration start) {
        proven = true;
        canary = false;
        ownStart = start;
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

    private Duration timeout(Holder holder) {
        Duration start = proven && !holder.sameRevision
                ? CANARY_START_TIMEOUT.plus(ownStart.multipliedBy(2))
                : START_TIMEOUT;
        Duration first = holderHasServed ? UNREADY_TIMEOUT : start;
        return Stream.of(ExponentialBackoff.doubling(first, LONGEST_TIMEOUT).delay(requests + 1),
                holderHasServed ? Duration.ZERO : holder.startTimeout).max(Comparator.naturalOrder()).orElseThrow();
    }
}
