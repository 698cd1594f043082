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
 * <li>With another template, only to bring the old revision back: at once when the new one has failed, and otherwise after leaving the lease to it for a
 * while. Never after the new one has served.
 * <li>At once if the primary has lost its guard, as no unguarded pod is scheduled while this one exists.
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
        CURRENT, OUTDATED, UNGUARDED, STOPPED
    }

    StandbyPolicy(TimeSource time) {
        this.time = time;
    }

    /** Takes note of the primary, for a pod of this revision. */
    synchronized void observe(Primary primary, String revision) {
        standing = primary.stopped()
                ? Standing.STOPPED
                : !primary.guarded()
                        ? Standing.UNGUARDED
                        : primary.edited() || !primary.revision().equals(revision)
                                ? Standing.OUTDATED
                                : Standing.CURRENT;
        superseded &= standing != Standing.CURRENT;
    }

    /** A pod holds the lease, this one or another. */
    synchronized void observeHolder(boolean otherRevisionServes) {
        superseded |= otherRevisionServes && standing == Standing.OUTDATED;
        deferringSince = OptionalLong.empty();
    }

    /** Whether it must not run the program, however long nobody else does. */
    synchronized boolean isExcluded() {
        return standing == Standing.STOPPED || (superseded && standing == Standing.OUTDATED);
    }

    /**
     * Whether it may take a free lease. Asked whenever it could.
     *
     * @param proven whether its revision has served
     * @param holderFailed whether the lease is free for another reason than a planned stop
     */
    synchronized boolean mayTake(boolean proven, boolean holderFailed) {
        if (isExcluded()) {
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
        if (isExcluded()) {
            return Optional.of("this standby does not take over, because its workload was changed without it; apply the"
                    + " output of `highlander inject` again");
        }
        return Optional.of("this standby's revision has not served yet").filter(_ -> !proven);
    }
}
