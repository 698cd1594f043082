package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GateVersion;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rules for every kind.
 *
 * <ol>
 * <li>An object's name follows from its workload's, so the API server holds at most one.
 * <li>An object of another workload, tenant or program is never written, nor one with a newer epoch.
 * <li>The objects of an invalid workload keep running, and so do those with an outdated guard.
 * <li>A workload is gone when its objects and their pods are.
 * <li>A pause holds back whatever would stop a pod that runs.
 * </ol>
 */
public final class Planner {
    /** A predecessor's events do not requeue the workload that waits for it. */
    private static final Duration PREDECESSOR_POLL = Duration.ofSeconds(1);

    private Planner() {}

    public static Plan plan(Snapshot snapshot, KindStrategy strategy) {
        List<HasMetadata> objects = snapshot.observed().objects();
        return switch (snapshot.desired()) {
            case DesiredState.Present _ -> hasOutdatedGuard(snapshot)
                    ? refuse(snapshot.scope(), objects, Reason.OutdatedGuard,
                            "its guard is of version 0.2.0 or 0.3.0, and an update could run the program twice; "
                                    + GateVersion.remedy(snapshot.key()))
                    : RefusedPlan.of(snapshot, PausedPlan.of(snapshot, strategy.plan(snapshot)));
            case DesiredState.Invalid invalid -> refuse(snapshot.scope(), objects, invalid.reason(), invalid.message());
            case DesiredState.Absent(boolean evacuated) -> Removal.plan(snapshot, evacuated, strategy);
        };
    }

    /** A suspension is the safe way to replace such a guard, and a CronJob's template replaces no pod. */
    private static boolean hasOutdatedGuard(Snapshot snapshot) {
        if (snapshot.key().kind() == WorkloadKind.CRON_JOB
                || snapshot.rendering().orElseThrow().spec().template().suspend()) {
            return false;
        }
        for (Pod pod : snapshot.observed().pods()) {
            if (GateVersion.guardsOnlyMain(pod.getSpec()) && snapshot.scope().owns(pod) && !new PodFacts(pod).ended()) {
                return true;
            }
        }
        return false;
    }

    /** Leaves the objects as they are, but for the epoch, which fences off the previous leader. */
    public static Plan refuse(Scope scope, List<HasMetadata> objects, Cause reason, String message) {
        return Plan.of(Phase.Refused, reason, message).requeue(Plan.RESYNC).with(fence(scope, objects));
    }

    public static List<Action.Fence> fence(Scope scope, List<HasMetadata> objects) {
        return objects.stream()
                .filter(object -> scope.ownsByLabel(object) && !object.isMarkedForDeletion()
                        && scope.hasOlderEpoch(object))
                .map(Action.Fence::new).toList();
    }

    /** Deletes the objects, and waits for them and for the pods that still have an owner or are terminating. */
    public static Plan remove(Scope scope, List<HasMetadata> objects, List<Pod> pods) {
        List<HasMetadata> left = objects.stream().filter(object -> scope.ownsByLabel(object)
                || (scope.owns(object) && object instanceof Pod
                        && (object.isMarkedForDeletion() || scope.hasNewerEpoch(object))))
                .toList();
        if (left.stream().anyMatch(scope::hasNewerEpoch)) {
            return Plan.of(Phase.Stopping, Reason.Superseded, "a newer leader manages it").requeue(Plan.RESYNC);
        }
        if (left.isEmpty() && (scope.key().kind() == WorkloadKind.PROCESS || pods.stream()
                .noneMatch(pod -> scope.ownsByLabel(pod)
                        && !new PodFacts(pod).ended()
                        && (pod.isMarkedForDeletion() || !pod.getMetadata().getOwnerReferences().isEmpty())))) {
            return Plan.GONE;
        }
        return Plan.of(Phase.Stopping, Reason.Ending, "waits until its programs have ended").requeue(Plan.RESYNC)
                .with(left.stream()
                        .flatMap(object -> object.isMarkedForDeletion()
                                ? releaseLegacyFinalizer(object).stream()
                                : Stream.of(new Action.Stop(object, Action.StopReason.UNWANTED, Counters.ZERO)))
                        .toList());
    }

    /** The plan if an object with a desired name must not be written. */
    public static Optional<Plan> obstacle(Scope scope, HasMetadata object) {
        if (!scope.owns(object)) {
            return Optional.of(Plan.of(Phase.Refused, Reason.NameClash, clashMessage(new MarkedObject(object)))
                    .requeue(Plan.RESYNC));
        }
        return Optional.of(object).filter(scope::hasNewerEpoch)
                .map(_ -> Plan.of(Phase.Pending, Reason.Superseded, name(object) + " carries epoch "
                        + new MarkedObject(object).epoch() + ", this controller's is " + scope.epoch().orElseThrow()
                        + ": a newer leader manages it")
                        .requeue(Plan.RESYNC));
    }

    public static String clashMessage(MarkedObject marked) {
        String tenant = marked.label(Marks.TENANT);
        String owner = marked.workload()
                .map(other -> "belongs to " + (marked.object() instanceof Pod && !tenant.isEmpty()
                        ? "tenant " + tenant
                        : other + (tenant.isEmpty() ? "" : " of tenant " + tenant)))
                .orElse("was not made by Highlander");
        return name(marked.object()) + " exists and " + owner
                + "; it is left alone. Rename the workload or remove that object";
    }

    public static Plan awaitPredecessor(String predecessor) {
        return Plan.of(Phase.Replacing, Reason.Moving, "waits until it has left " + predecessor)
                .requeue(PREDECESSOR_POLL);
    }

    /** A terminating pod goes by itself, unless the Go controller's finalizer holds it. */
    public static List<Action> releaseLegacyFinalizer(HasMetadata terminating) {
        return terminating instanceof Pod pod && pod.hasFinalizer(Marks.LEGACY_POD_FINALIZER)
                && (new PodFacts(pod).ended() || pod.getSpec() == null || pod.getSpec().getNodeName() == null)
                        ? List.of(new Action.RemoveLegacyFinalizer(pod))
                        : List.of();
    }

    static String name(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }
}
