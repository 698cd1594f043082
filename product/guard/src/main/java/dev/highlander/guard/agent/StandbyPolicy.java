package dev.highlander.guard.agent;

import dev.highlander.guard.internal.pod.StandbyObject.Primary;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Decides when a pod of an injected workload's standby object may run the program. Mutual exclusion does not depend on it. Thread-safe.
 *
 * <ol>
 * <li>Never while the primary is gone, has no replicas, or has moved to the label, which has no standbys.
 * <li>At once if it has the primary's template, and that has served. It is not ready before, so that the rollout keeps an old standby.
 * <li>With another template, only if the {@link OutdatedPodCheck} allows it. It then takes over at once if the new revision has failed, and otherwise
 * after leaving the lease to that one for a while.
 * <li>It does not wait for a primary that has lost its guard, as no unguarded pod is scheduled while this one exists. An unguarded pod records no
 * revision, so the standby must also have seen its own serve.
 * </ol>
 */
final class StandbyPolicy {
    /** How long a free lease is left to the primary's pod, which may be starting. */
    private static final Duration DEFERRAL = Duration.ofSeconds(30);

    private final BooleanSupplier proven;
    private final TimeSource time;
    /** A pod that is not in a standby object keeps this value. */
    private Facts facts = new Facts(Standing.CURRENT, false);
    /** Whether another template has been seen to serve. The Lease shows that neither after an edit that keeps the image, nor for an agent of 0.5.0. */
    private boolean sawSuccessor;
    private OptionalLong deferringSince = OptionalLong.empty();

    /** How the primary compares with the standby. */
    enum Standing {
        CURRENT, CHANGED, LABELLED, UNGUARDED, STOPPED;

        static Standing of(PodView own, Primary primary) {
            return primary.stopped() ? STOPPED : switch (primary.guard()) {
                case INJECTED -> primary.edited() || !primary.revision().equals(own.revision()) ? CHANGED : CURRENT;
                case LABEL -> LABELLED;
                case NONE -> UNGUARDED;
            };
        }
    }

    /** What the API server shows; {@code outdated} is the result of the {@link OutdatedPodCheck}. */
    record Facts(Standing standing, boolean outdated) {}

    /** {@code proven} tells whether the pod has seen its revision serve. */
    StandbyPolicy(BooleanSupplier proven, TimeSource time) {
        this.proven = proven;
        this.time = time;
    }

    synchronized void observe(Facts observed) {
        facts = observed;
        sawSuccessor &= facts.standing != Standing.CURRENT;
    }

    /** A pod holds the lease, this one or another. */
    synchronized void observeHolder(boolean otherRevisionServes) {
        sawSuccessor |= otherRevisionServes && facts.standing == Standing.CHANGED;
        deferringSince = OptionalLong.empty();
    }

    /** Whether it must stop the program if it runs it. */
    synchronized boolean mustStop() {
        return facts.standing == Standing.STOPPED || facts.standing == Standing.LABELLED;
    }

    /** Whether it may start the program if no other pod does. */
    synchronized boolean mayStart() {
        return !facts.outdated && switch (facts.standing) {
            case CURRENT -> true;
            case CHANGED -> !sawSuccessor;
            case UNGUARDED -> !sawSuccessor && proven.getAsBoolean();
            case LABELLED, STOPPED -> false;
        };
    }

    /**
     * Whether it may take a free lease now. Asked whenever it could.
     *
     * @param observed from the version of the Lease that it would take
     * @param holderFailed whether the lease is free for another reason than a planned stop
     */
    synchronized boolean takesLeaseNow(Facts observed, boolean holderFailed) {
        observe(observed);
        if (!mayStart()) {
            deferringSince = OptionalLong.empty();
            return false;
        }
        if (facts.standing == Standing.UNGUARDED
                || (proven.getAsBoolean() && (facts.standing == Standing.CURRENT || holderFailed))) {
            return true;
        }
        deferringSince = OptionalLong.of(deferringSince.orElseGet(time::nanos));
        return time.since(deferringSince.getAsLong()).compareTo(DEFERRAL) >= 0;
    }

    /** Why the pod is not to count as ready while it waits. */
    synchronized Optional<String> whyUnready() {
        if (facts.standing == Standing.STOPPED) {
            return Optional.of(
                    "this standby is idle, because its workload is deleted, scaled to 0 or has no standbys any more");
        }
        if (facts.standing == Standing.LABELLED) {
            return Optional.of("this standby is idle, because its workload is guarded by the label now; delete the"
                    + " Deployment of the standbys");
        }
        if (!mayStart()) {
            return Optional.of("this standby does not take over, because its workload was changed without it; apply the"
                    + " output of `highlander inject` again, or delete the Deployment of the standbys. An apply keeps"
                    + " fields that the change has added, such as a probe from `kubectl rollout undo`; remove those"
                    + " with `kubectl edit`");
        }
        return Optional.of("this standby's revision has not served yet").filter(_ -> !proven.getAsBoolean());
    }
}
