package dev.highlander.workloads.controller;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.controller.Rollout.State;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Turn;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Derives a workload's {@link Rollout}. A status can be older than the order, so only the objects prove progress. Pure.
 *
 * @param removedCopies the names of the {@link RemovedCopies} of its entry that may still run
 * @param killedPod as in {@link Rollout}
 */
public record RolloutRules(Snapshot snapshot, WorkloadStatus status, List<String> removedCopies, String killedPod) {
    public Rollout rollout() {
        if (snapshot.rendering().isEmpty() || status.phase() == Phase.Refused) {
            return in(State.Failed, describeStatus());
        }
        if (snapshot.key().kind() == WorkloadKind.CRON_JOB) {
            return ofCronJob();
        }
        if (isSuspended() && !removedCopies.isEmpty()) {
            return in(State.Pending, "the removed " + String.join(", ", removedCopies) + " may still be running");
        }
        if (isSuspended()) {
            return livePods().isEmpty() && (status.phase() == Phase.Suspended || status.phase() == Phase.Completed)
                    ? in(State.Done, "has stopped")
                    : in(State.Pending, livePods().isEmpty() ? describeStatus() : "its program has not stopped yet");
        }
        return ofProgram();
    }

    /** Whether it is a cron job that the leader is about to create or update. A manual run would start the previous spec until then. */
    public boolean awaitsCronJob() {
        return snapshot.key().kind() == WorkloadKind.CRON_JOB && snapshot.rendering().isPresent() && !isApplied()
                && !snapshot.paused()
                && status.phase() != Phase.Refused && snapshot.observed().predecessor().get().isEmpty();
    }

    private Rollout ofCronJob() {
        CronState cron = CronStrategy.state(snapshot).orElse(null);
        if (cron == null || RunPolicy.isSuspended(cron.cron()) != isSuspended()) {
            return in(State.Pending, "the leader has not applied the order; " + describeStatus());
        }
        if (!isSuspended()) {
            return in(State.Done, "is scheduled");
        }
        return cron.unfinished().isEmpty() && livePods().isEmpty()
                ? in(State.Done, "has no active run")
                : in(State.Pending, "a run is still active; `highlander stop " + snapshot.key().name() + "` ends it");
    }

    private Rollout ofProgram() {
        // A guard records a completion before the pod shows how its program has ended.
        if (!snapshot.history().completion().fingerprint().isEmpty()
                && snapshot.observed().pods().stream().noneMatch(Attempts::wentToBackground)) {
            return livePods().stream().map(PodFacts::new).allMatch(pod -> pod.finished() || pod.ending())
                    ? in(State.Done, "has completed")
                    : in(State.Pending, "its exit has not been reported yet");
        }
        List<Pod> current = currentPods();
        for (Pod pod : current) {
            PodFacts facts = new PodFacts(pod);
            Optional<Rollout.Failure> failure = failure(pod).filter(_ -> !facts.running());
            if (failure.isPresent() || facts.mainWait().failsDeployment()) {
                return in(State.Failed, failure.map(Rollout.Failure::message).orElseGet(facts::lastError));
            }
        }
        Turn turn = snapshot.observed().turn().get();
        if (turn.waits()) {
            return in(turn.failed() ? State.Failed : State.Pending, turn.obstacle());
        }
        if (!isApplied() || !current.containsAll(livePods())) {
            return in(State.Pending, "its previous program has not been replaced yet; " + describeStatus());
        }
        if (livePods().isEmpty() && status.condition(Condition.HEALTHY)
                .filter(health -> health.reason().equals(Reason.NoReplicas.name())).isPresent()) {
            return in(State.Done, "has no replicas");
        }
        boolean awaitsLease = current.stream().anyMatch(pod -> GuardedPod.isGuarded(pod.getSpec()))
                && status.guard().holder().isEmpty();

        return status.healthy() && status.phase() == Phase.Running && !attempts().isEmpty() && !awaitsLease
                ? in(State.Ready, "is ready")
                : in(State.Pending, describeStatus());
    }

    private Rollout in(State state, String message) {
        return new Rollout(isSuspended(), restartedAt(), state, message, attempts() + "@" + status.guard().epoch(),
                recycled(), currentPods().stream().flatMap(pod -> failure(pod).stream()).toList(),
                snapshot.history().lastExit(), killedPod);
    }

    /** An observer of custom resources lacks the controller's settings, and so cannot compare fingerprints. */
    private boolean isApplied() {
        if (snapshot.owner().isPresent()) {
            return status.observedGeneration() >= snapshot.generation();
        }
        return snapshot.main().map(main -> new MarkedObject(main).annotation(Marks.FINGERPRINT))
                .equals(snapshot.rendering().map(Rendering::fingerprint));
    }

    private List<Pod> currentPods() {
        if (isSuspended() || snapshot.key().kind() == WorkloadKind.CRON_JOB || !isApplied()) {
            return List.of();
        }
        // A Deployment's or StatefulSet's old pods outlast its update.
        Optional<String> program = snapshot.main().filter(PodTemplates::hasSafeguards).map(PodTemplates::program);
        return snapshot.observed().pods().stream()
                .filter(pod -> program.isEmpty() || program.get().equals(PodTemplates.program(pod)))
                .filter(pod -> !pod.isMarkedForDeletion()
                        && new PodFacts(pod).annotation(Overrides.RESTARTED_AT).equals(restartedAt()))
                .toList();
    }

    private List<Pod> livePods() {
        return snapshot.observed().pods().stream().filter(pod -> !new PodFacts(pod).ended()).toList();
    }

    private String attempts() {
        return currentPods().stream().map(PodFacts::new).filter(pod -> pod.running() && pod.ready())
                .map(pod -> pod.pod().getMetadata().getUid() + "/" + pod.restartsInPlace()).sorted()
                .collect(Collectors.joining(","));
    }

    private static Optional<Rollout.Failure> failure(Pod pod) {
        return Attempts.lastFailure(pod)
                .map(attempt -> new Rollout.Failure(attempt.id(), attempt.message()));
    }

    private String recycled() {
        for (Pod pod : currentPods()) {
            if (new PodFacts(pod).lastEnd().filter(end -> HostProgram.RECYCLED.equals(end.getReason())).isPresent()) {
                return Attempts.lastEnded(pod).map(Attempt::id).orElse("");
            }
        }
        return "";
    }

    private boolean isSuspended() {
        return snapshot.rendering().filter(rendering -> rendering.spec().template().suspend()).isPresent();
    }

    private String restartedAt() {
        return snapshot.rendering()
                .map(rendering -> rendering.spec().template().annotations().get(Overrides.RESTARTED_AT)).orElse("");
    }

    private String describeStatus() {
        String cause = status.lastError().isEmpty()
                ? status.condition(Condition.HEALTHY).map(Condition::message).orElse("")
                : status.lastError();
        return "its phase is " + status.phase() + (cause.isEmpty() ? "" : ": " + cause);
    }
}
