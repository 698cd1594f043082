package dev.highlander.workloads.internal.pipeline.status;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.objects.Progress;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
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
        boolean suspended = snapshot.rendering().filter(rendering -> rendering.spec().template().suspend()).isPresent();
        Optional<Duration> exceeded = readinessTimeout(snapshot)
                .filter(timeout -> snapshot.tracked().notReadyFor().compareTo(timeout) >= 0);
        return snapshot.main()
                .map(main -> of(main, snapshot.observed().pods(), snapshot.observed().podError(), suspended, exceeded))
                .orElse(ObjectStatus.MISSING)
                .status(snapshot, plan,
                        fault.or(() -> snapshot.main().flatMap(main -> startFailure(main, snapshot.observed()))));
    }

    /** What a Deployment or StatefulSet shows; {@code exceededTimeout} is its readiness timeout if that has passed. */
    public static ObjectStatus of(HasMetadata main, List<Pod> pods, Function<Pod, String> errorOf, boolean suspended,
            Optional<Duration> exceededTimeout) {
        Progress progress = Progress.of(main).orElseThrow();
        List<PodFacts> facts = pods.stream().map(PodFacts::new).toList();
        String error = Optional.of(ObjectStatus.podError(pods, errorOf)).filter(text -> !text.isEmpty())
                .orElseGet(() -> replicaFailure(main));
        return new ObjectStatus(
                progress.wanted() == 0
                        ? scaledToZero(progress, facts, suspended)
                        : rollout(progress, facts, error, exceededTimeout),
                Figures.ofReplicas(facts.stream().mapToInt(PodFacts::restartsInPlace).sum(), progress.pods(),
                        progress.ready(), progress.selector()));
    }

    /** When the readiness timeout passes, which causes no event. */
    public static Optional<Duration> untilStalled(Snapshot snapshot) {
        return readinessTimeout(snapshot)
                .filter(_ -> snapshot.main().flatMap(Progress::of).filter(progress -> !progress.complete()).isPresent())
                .map(timeout -> timeout.minus(snapshot.tracked().notReadyFor())).filter(Duration::isPositive);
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

    private static Finding scaledToZero(Progress progress, List<PodFacts> pods, boolean suspended) {
        boolean active = pods.stream().anyMatch(PodFacts::running);
        boolean stopped = progress.seen() && pods.stream().allMatch(PodFacts::ended);
        return new Finding(stopped ? Phase.Suspended : Phase.Stopping,
                (suspended ? Reason.Suspended : Reason.NoReplicas).name(),
                stopped ? "" : "its pods end", active,
                active, stopped, "", Optional.empty());
    }

    private static Finding rollout(Progress progress, List<PodFacts> pods, String error,
            Optional<Duration> exceededTimeout) {
        // The counts of a Deployment or StatefulSet lag behind its pods, and may include terminating ones.
        long ready = pods.isEmpty()
                ? progress.ready()
                : Math.min(progress.ready(), pods.stream().filter(pod -> !pod.ending() && pod.running()).count());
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
        Phase phase = pods.stream().anyMatch(pod -> pod.waitingFor().endsWith("BackOff"))
                ? Phase.BackingOff
                : !progress.seen() || progress.upToDate() < progress.pods() ? Phase.Replacing : Phase.Pending;
        return new Finding(phase, phase.name(), message, active, false, false, error, Optional.empty());
    }

    private static Optional<Duration> readinessTimeout(Snapshot snapshot) {
        return snapshot.rendering().map(Rendering::spec)
                .map(spec -> spec instanceof ServiceSpec service
                        ? service.readinessTimeout()
                        : ((PersistentSpec) spec).readinessTimeout());
    }

    private static Optional<Fault> startFailure(HasMetadata main, Snapshot.Observed observed) {
        return observed.pods().stream().map(PodFacts::new)
                .filter(pod -> pod.phase().equals("Pending") && !pod.ending() && pod.lastError().isEmpty()
                        && !GuardedPod.isAtGate(pod.pod()))
                .flatMap(pod -> observed.warning().apply(pod.pod()).stream()).findFirst()
                .or(() -> Progress.of(main).filter(progress -> observed.pods().size() < progress.wanted())
                        .flatMap(_ -> observed.warning().apply(main)));
    }

    private static String replicaFailure(HasMetadata main) {
        return main instanceof Deployment deployment && deployment.getStatus() != null
                ? deployment.getStatus().getConditions().stream()
                        .filter(condition -> "ReplicaFailure".equals(condition.getType())
                                && "True".equals(condition.getStatus()))
                        .map(condition -> requireNonNullElse(condition.getMessage(), "")).findFirst().orElse("")
                : "";
    }
}
