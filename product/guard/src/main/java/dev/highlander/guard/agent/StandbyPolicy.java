package dev.highlander.guard.agent;

import dev.highlander.guard.internal.pod.StandbyObject.Primary;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a pod of an injected workload's standby object may run the program. Safety does not depend on it. Thread-safe.
 *
 * <ol>
 * <li>Never while the primary is gone or has no replicas.
 * <li>At once if it has the primary's template, and that has served. It is not ready before, so that the rollout keeps an old standby.
 * <li>With another template, only if its own revision is the last one that it has seen serve. Any other revision may be older than the program's data.
 * It then takes over at once if the new revision has failed, and otherwise after leaving the lease to that one for a while. It does not wait for a
 * primary that has lost its guard, as no unguarded pod is scheduled while this one exists.
 * <li>Never after the primary has moved to the label, which has no standbys and may have pinned a newer image.
 * </ol>
 */
final class StandbyPolicy {
    /** How long a free lease is left to the primary's pod, which may be starting. */
    private static final Duration DEFERRAL = Duration.ofSeconds(30);

    private final TimeSource time;
    private Standing standing = Standing.CURRENT;
    private boolean superseded;
    private OptionalLong deferringSince = OptionalLong.empty();

    private enum Standing {
        CURRENT, OUTDATED, LABELLED, UNGUARDED, STOPPED
    }

    StandbyPolicy(TimeSource time) {
        this.time = time;
    }

    /** Takes note of the primary, for a pod of this revision. */
    synchronized void observe(Primary primary, String revision) {
        standing = primary.stopped() ? Standing.STOPPED : switch (primary.guard()) {
            case INJECTED ->
                primary.edited() || !primary.revision().equals(revision) ? Standing.OUTDATED : Standing.CURRENT;
            case LABEL -> Standing.LABELLED;
            case NONE -> Standing.UNGUARDED;
        };
        superseded = standing == Standing.LABELLED || (superseded && standing != Standing.CURRENT);
    }

    /** A pod holds the lease, this one or another. */
    synchronized void observeHolder(boolean otherRevisionServes) {
        superseded |= otherRevisionServes && standing == Standing.OUTDATED;
        deferringSince = OptionalLong.empty();
    }

    /** Whether a later revision may have changed the program's data. */
    synchronized boolean isSuperseded() {
        return superseded;
    }

    /** Whether it must stop the program if it runs it. */
    synchronized boolean mustStop() {
        return standing == Standing.STOPPED || superseded;
    }

    /** Whether it must not start the program, however long nobody else does; {@code proven} is whether its revision has served. */
    synchronized boolean isExcluded(boolean proven) {
        return mustStop() || (!proven && standing != Standing.CURRENT);
    }

    /**
     * Whether it may take a free lease. Asked whenever it could.
     *
     * @param proven whether its revision has served
     * @param holderFailed whether the lease is free for another reason than a planned stop
     */
    synchronized boolean mayTake(boolean proven, boolean holderFailed) {
        if (isExcluded(proven)) {
            deferringSince = OptionalLong.empty();
            return false;
        }
        if (standing == Standing.UNGUARDED || (proven && (standing == Standing.CURRENT || holderFailed))) {
            return true;
        }
        deferringSince = OptionalLong.of(deferringSince.orElseGet(time::nanos));
        return time.since(deferringSince.getAsLong()).compareTo(DEFERRAL) >= 0;
    }

    /** Why the pod is not to count as ready while it waits. */
    synchronized Optional<String> whyUnready(boolean proven) {
        if (standing == Standing.STOPPED) {
            return Optional.of(
                    "this standby is idle, because its workload is deleted, scaled to 0 or has no standbys any more");
        }
        if (standing == Standing.LABELLED) {
            return Optional.of("this standby is idle, because its workload is guarded by the label now; delete the"
                    + " Deployment of the standbys");
        }
        if (isExcluded(proven)) {
            return Optional.of("this standby does not take over, because its workload was changed without it; apply the"
                    + " output of `highlander inject` again, or delete the Deployment of the standbys");
        }
        return Optional.of("this standby's revision has not served yet").filter(_ -> !proven);
    }
}
