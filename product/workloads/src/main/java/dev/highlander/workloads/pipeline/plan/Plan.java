package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Reason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What to write for a workload, and what to report.
 *
 * @param phase empty if the status of the workload's objects decides it
 * @param requeueAfter when to reconcile again without an event
 * @param subject the object that the status describes, if that is not {@link Snapshot#main}
 */
public record Plan(List<Action> actions, Optional<Phase> phase, Cause reason, String message,
        Optional<Duration> requeueAfter,
        Optional<HasMetadata> subject) {
    /** For changes that cause no event for this workload. */
    public static final Duration RESYNC = Duration.ofSeconds(10);
    /** For the informer cache to catch up. */
    public static final Duration SOON = Duration.ofMillis(100);

    /** The objects match the spec. */
    public static final Plan IN_SYNC = new Plan(List.of(), Optional.empty(), Cause.NONE, "", Optional.empty(),
            Optional.empty());
    /** Nothing is desired, and nothing is left. */
    public static final Plan GONE = of(Phase.Stopping, Reason.Gone, "");

    /** A plan without actions. */
    public static Plan of(Phase phase, Cause reason, String message) {
        return IN_SYNC.reporting(phase, reason, message);
    }

    public Plan reporting(Phase other, Cause otherReason, String otherMessage) {
        return new Plan(actions, Optional.of(other), otherReason, otherMessage, requeueAfter, subject);
    }

    public Plan with(Action action) {
        return with(List.of(action));
    }

    public Plan with(List<? extends Action> more) {
        return new Plan(Stream.concat(actions.stream(), more.stream()).toList(), phase, reason, message, requeueAfter,
                subject);
    }

    /** The same, reconciled again after this delay at the latest. */
    public Plan requeue(Duration delay) {
        return requeue(Optional.of(delay));
    }

    public Plan requeue(Optional<Duration> delay) {
        return new Plan(actions, phase, reason, message,
                Stream.concat(requeueAfter.stream(), delay.stream()).min(Comparator.naturalOrder()), subject);
    }

    public Plan about(Optional<? extends HasMetadata> object) {
        return new Plan(actions, phase, reason, message, requeueAfter, object.map(HasMetadata.class::cast));
    }

    public boolean is(Phase other) {
        return phase.equals(Optional.of(other));
    }

    public boolean is(Reason other) {
        return reason.equals(other);
    }

    public boolean gone() {
        return is(Reason.Gone) && actions.isEmpty();
    }

    /** Whether it writes more than a new leader's epoch and its own notes. */
    public boolean changesObjects() {
        return !actions.stream().allMatch(action -> action instanceof Action.Adopt || action instanceof Action.Fence
                || action instanceof Action.RecordCopies);
    }

    /** Whether it would stop or replace a pod that runs. */
    public boolean disturbsPods() {
        return actions.stream().anyMatch(PausedPlan::disturbs);
    }
}
