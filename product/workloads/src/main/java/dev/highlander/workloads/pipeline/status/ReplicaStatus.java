package dev.highlander.workloads.pipeline.status;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The status of a service or persistent set. */
public final class ReplicaStatus {
    private ReplicaStatus() {}

    public static WorkloadStatus of(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        HasMetadata main = snapshot.main().orElse(null);
        if (main == null) {
            return ObjectStatus.MISSING.status(snapshot, plan, fault);
        }
        Optional<Rendering> rendering = snapshot.rendering();
        boolean suspended = rendering.isPresent() && rendering.get().spec().template().suspend();
        Duration notReadyFor = snapshot.tracked().notReadyFor();
        Optional<Duration> exceeded = readinessTimeout(snapshot).filter(timeout -> notReadyFor.compareTo(timeout) >= 0);
        Snapshot.Observed observed = snapshot.observed();
        ObjectStatus status = of(main, observed.pods(), observed.podError(), suspended, exceeded);
        return status.status(snapshot, plan, fault.or(() -> findStartFailure(main, observed)));
    }

    /** What a Deployment or StatefulSet shows; {@code exceededTimeout} is its readiness timeout if that has passed. */
    public static ObjectStatus of(HasMetadata main, List<Pod> pods, Function<Pod, String> errorOf, boolean suspended,
            Optional<Duration> exceededTimeout) {
        Progress progress = Progress.of(main).orElseThrow();
        List<PodFacts> facts = pods.stream().map(PodFacts::new).toList();
        String error = ObjectStatus.podError(pods, errorOf);
        if (error.isEmpty()) {
            error = findReplicaFailure(main);
        }
        Finding finding = progress.wanted() == 0
                ? diagnoseScaledToZero(progress, facts, suspended)
                : diagnoseRollout(progress, facts, error, exceededTimeout);
        int restarts = facts.stream().mapToInt(PodFacts::restartsInPlace).sum();
        Figures figures = Figures.ofReplicas(restarts, progress.pods(), progress.ready(), progress.selector());
        return new ObjectStatus(finding, figures);
    }

    /** When the readiness timeout passes, which causes no event. */
    public static Optional<Duration> untilStalled(Snapshot snapshot) {
        Optional<Duration> timeout = readinessTimeout(snapshot);
        if (timeout.isEmpty()) {
            return Optional.empty();
        }
        Optional<Progress> progress = snapshot.main().flatMap(Progress::of);
        if (progress.isEmpty() || progress.get().complete()) {
            return Optional.empty();
        }
        Duration remaining = timeout.get().minus(snapshot.tracked().notReadyFor());
        return remaining.isPositive() ? Optional.of(remaining) : Optional.empty();
    }

    /** The replica counts under the console's names. */
    public static Map<String, Object> details(Optional<HasMetadata> main) {
        Map<String, Object> details = new LinkedHashMap<>();
        if (main.orElse(null) instanceof Deployment deployment && deployment.getStatus() != null) {
            details.put("availableReplicas", requireNonNullElse(deployment.getStatus().getAvailableReplicas(), 0));
            details.put("readyReplicas", requireNonNullElse(deployment.getStatus().getReadyReplicas(), 0));
            details.put("updatedReplicas", requireNonNullElse(deployment.getStatus().getUpdatedReplicas(), 0));
        } else if (main.orElse(null) instanceof StatefulSet set && set.getStatus() != null) {
            details.put("readyReplicas", requireNonNullElse(set.getStatus().getReadyReplicas(), 0));
            details.put("currentReplicas", requireNonNullElse(set.getStatus().getCurrentReplicas(), 0));
            details.put("updatedReplicas", requireNonNullElse(set.getStatus().getUpdatedReplicas(), 0));
        }
        return details;
    }

    private static Finding diagnoseScaledToZero(Progress progress, List<PodFacts> pods, boolean suspended) {
        boolean active = pods.stream().anyMatch(PodFacts::running);
        boolean stopped = progress.seen() && pods.stream().allMatch(PodFacts::ended);
        Phase phase = stopped ? Phase.Suspended : Phase.Stopping;
        Reason reason = suspended ? Reason.Suspended : Reason.NoReplicas;
        String message = stopped ? "" : "its pods end";
        return new Finding(phase, reason.name(), message, active, active, stopped, "", Optional.empty());
    }

    private static Finding diagnoseRollout(Progress progress, List<PodFacts> pods, String error,
            Optional<Duration> exceededTimeout) {
        // The counts of a Deployment or StatefulSet lag behind its pods, and may include terminating ones.
        long running = pods.stream().filter(pod -> !pod.ending() && pod.running()).count();
        long ready = pods.isEmpty() ? progress.ready() : Math.min(progress.ready(), running);
        if (progress.complete() && ready == progress.wanted()) {
            return new Finding(Phase.Running, "Running", "", true, true, true, error, Optional.empty());
        }
        boolean active = pods.stream().anyMatch(PodFacts::running);
        String count = ready + " of " + progress.wanted() + " pods are ready";
        String message = error.isEmpty() ? count : count + "; " + error;
        if (exceededTimeout.isPresent()) {
            return new Finding(Phase.Stalled, Reason.ReadinessTimeout.name(),
                    "not ready within " + Spans.format(exceededTimeout.get()) + ": " + message, active, false,
                    false, error.isEmpty() ? count : error, Optional.empty());
        }
        Phase phase = Phase.Pending;
        if (pods.stream().anyMatch(pod -> pod.waitingFor().endsWith("BackOff"))) {
            phase = Phase.BackingOff;
        } else if (!progress.seen() || progress.upToDate() < progress.pods()) {
            phase = Phase.Replacing;
        }
        return new Finding(phase, phase.name(), message, active, false, false, error, Optional.empty());
    }

    private static Optional<Duration> readinessTimeout(Snapshot snapshot) {
        if (snapshot.rendering().isEmpty()) {
            return Optional.empty();
        }
        WorkloadSpec spec = snapshot.rendering().get().spec();
        if (spec instanceof ServiceSpec service) {
            return Optional.of(service.readinessTimeout());
        }
        return Optional.of(((PersistentSpec) spec).readinessTimeout());
    }

    /** The warning event of a pod that is pending without an error, or else that of the object if it lacks pods. */
    private static Optional<Fault> findStartFailure(HasMetadata main, Snapshot.Observed observed) {
        for (Pod pod : observed.pods()) {
            Optional<Fault> warning = isPendingWithoutError(pod) ? observed.warning().apply(pod) : Optional.empty();
            if (warning.isPresent()) {
                return warning;
            }
        }
        Optional<Progress> progress = Progress.of(main);
        boolean lacksPods = progress.isPresent() && observed.pods().size() < progress.get().wanted();
        return lacksPods ? observed.warning().apply(main) : Optional.empty();
    }

    private static boolean isPendingWithoutError(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        return facts.phase().equals("Pending") && !facts.ending() && facts.lastError().isEmpty()
                && !GuardedPod.isAtGate(pod);
    }

    private static String findReplicaFailure(HasMetadata main) {
        if (!(main instanceof Deployment deployment) || deployment.getStatus() == null) {
            return "";
        }
        for (DeploymentCondition condition : deployment.getStatus().getConditions()) {
            if ("ReplicaFailure".equals(condition.getType()) && "True".equals(condition.getStatus())) {
                return requireNonNullElse(condition.getMessage(), "");
            }
        }
        return "";
    }
}
