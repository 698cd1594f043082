package dev.highlander.workloads.guard.failover;

import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.Timings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What to write for a guarded workload.
 *
 * @param blocked why a pod on a silent node is left there
 * @param requeueAfter when to reconcile again without an event
 */
public record GuardPlan(List<GuardAction> actions, Optional<Fault> blocked, Optional<Duration> requeueAfter) {
    static final GuardPlan NONE = new GuardPlan(List.of(), Optional.empty(), Optional.empty());

    static GuardPlan of(GuardAction action) {
        return of(List.of(action));
    }

    static GuardPlan of(List<? extends GuardAction> actions) {
        return new GuardPlan(List.copyOf(actions), Optional.empty(), Optional.empty());
    }

    static GuardPlan blocked(Reason reason, String message) {
        return new GuardPlan(List.of(), Optional.of(reason.fault(message)), Optional.of(Timings.SLOW_POLL));
    }

    static GuardPlan after(Duration delay) {
        return new GuardPlan(List.of(), Optional.empty(), Optional.of(delay));
    }

    /** The same plan, whose actions wait for a hold. */
    GuardPlan under(Hold hold) {
        return new GuardPlan(List.of(new GuardAction.UnderHold(hold, actions)), blocked, requeueAfter);
    }

    /** The actions of both, the first reason, and the shorter delay. */
    GuardPlan and(GuardPlan other) {
        return new GuardPlan(Stream.concat(actions.stream(), other.actions.stream()).toList(),
                blocked.or(() -> other.blocked),
                Stream.concat(requeueAfter.stream(), other.requeueAfter.stream()).min(Comparator.naturalOrder()));
    }
}
