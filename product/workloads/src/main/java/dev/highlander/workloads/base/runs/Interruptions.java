package dev.highlander.workloads.base.runs;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Attempt.Cause;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The part of {@link Attempts} that tells whether an attempt was ended from outside, and by what. */
public final class Interruptions {
    private static final Set<String> EVICTIONS = Set.of("Evicted", "Preempting", "Terminated", "Shutdown",
            "NodeShutdown", "NodeLost");
    /** How a kubelet and the embedded node begin the message of an eviction for a pod's own limit. Only some nodes leave out DisruptionTarget for it. */
    private static final Pattern OWN_LIMIT = Pattern.compile("Usage of EmptyDir volume .*exceeds the limit"
            + "|Pod ephemeral local storage usage exceeds the total limit"
            + "|Container \\S+ exceeded its local ephemeral storage limit");
    /** These conditions only announce a deletion, and are also set on pods that have ended. */
    private static final Set<String> BEFORE_DELETION = Set.of("EvictionByEvictionAPI", "DeletionByTaintManager",
            "DeletionByPodGC", "PreemptionByScheduler");
    /** An annotation that exists only in memory. */
    private static final String FIRST_DELETED = "highlander.plexobject.io/first-deleted";
    /** Kubernetes' times have whole seconds. */
    private static final Duration ROUNDING = Duration.ofSeconds(1);

    private Interruptions() {}

    /** When Kubernetes ends a Job that has started. */
    public static Optional<Instant> deadline(Job job) {
        Long seconds = job.getSpec().getActiveDeadlineSeconds();
        if (seconds == null || job.getStatus() == null) {
            return Optional.empty();
        }
        return Timestamps.parse(job.getStatus().getStartTime()).map(start -> start.plusSeconds(seconds));
    }

    public static String deadlineMessage(Job job) {
        // A retry after a retryDelay has only the remaining time in its spec.
        DelayedRetries run = DelayedRetries.of(job);
        Long seconds = run == null ? job.getSpec().getActiveDeadlineSeconds() : Long.valueOf(run.deadlineSeconds());
        return "DeadlineExceeded: it did not end within activeDeadlineSeconds (" + seconds + ")";
    }

    /** Whether a pod is being evicted, preempted or shut down with its node. */
    public static boolean isDisrupted(Pod pod) {
        return pod.getStatus() != null && !exceededOwnLimit(pod)
                && (reasonOfNode(pod).isPresent() || condition(pod, "DisruptionTarget").isPresent());
    }

    /** Whether a pod was ready until its node stopped responding. */
    public static boolean isOnSilentNode(Pod pod) {
        // Without readiness gates a kubelet writes both conditions alike. The node controller resets only Ready.
        return pod.getStatus() != null && condition(pod, "ContainersReady").isPresent()
                && pod.getSpec().getReadinessGates().isEmpty() && pod.getStatus().getConditions().stream()
                        .anyMatch(condition -> "Ready".equals(condition.getType())
                                && "False".equals(condition.getStatus()));
    }

    /** When a pod was deleted. Its deletion timestamp is the end of the grace period. */
    public static Optional<Instant> deletedAt(Pod pod) {
        ObjectMeta metadata = pod.getMetadata();
        if (!pod.isMarkedForDeletion()) {
            return Optional.empty();
        }
        Instant shown = Timestamps.orEpoch(metadata.getDeletionTimestamp())
                .minusSeconds(requireNonNullElse(metadata.getDeletionGracePeriodSeconds(), 0L));
        return Optional.of(Timestamps.parse(new MarkedObject(pod).annotation(FIRST_DELETED)).orElse(shown));
    }

    /** A copy of a pod whose exit is judged by this time of deletion. Its deletion timestamp stays, because others wait for that. */
    public static Pod withDeletedAt(Pod pod, Instant time) {
        return new PodBuilder(pod).editMetadata().addToAnnotations(FIRST_DELETED, time.toString()).endMetadata()
                .build();
    }

    /**
     * Replaces the outcome that the exit of a pod's current attempt suggests, if something else has caused that exit. The
     * first cause that applies wins: the pod's deadline, its own limit, its node, and then its deletion.
     */
    static Attempt apply(Attempt attempt, Pod pod, Optional<Job> job) {
        if ("DeadlineExceeded".equals(pod.getStatus().getReason())) {
            return attempt.with(RunResult.TimedOut, Cause.Deadline,
                    "DeadlineExceeded" + ContainerStates.detail(pod.getStatus().getMessage()));
        }
        if (exceededOwnLimit(pod)) {
            return attempt.with(RunResult.Failed, Cause.Evicted,
                    "it was evicted for its own limit" + ContainerStates.detail(pod.getStatus().getMessage()));
        }
        Optional<String> nodesReason = reasonOfNode(pod);
        if (nodesReason.isPresent()) {
            String message = new PodFacts(pod).wasShutDownWithServer()
                    ? "its server shut down"
                    : "its " + DisplayNames.machine(pod) + " ended it" + nodesReason.get();
            return attempt.with(RunResult.Interrupted, Cause.Evicted, message);
        }
        Optional<Instant> deletion = deletedAt(pod);
        if (deletion.isPresent() && (isUnprovenSuccess(attempt, pod) || !endedBefore(attempt, pod, deletion.get()))) {
            return deleted(attempt, pod, job, deletion.get());
        }
        return attempt;
    }

    /** Why the pod was deleted. A request to stop wins over the Job's deadline, and that over any other deletion. */
    private static Attempt deleted(Attempt attempt, Pod pod, Optional<Job> job, Instant time) {
        String startProblem = attempt.cause() == Cause.StartFailed ? "; " + attempt.message() : "";
        if (job.isPresent() && isStopRequested(job.get())) {
            return attempt.with(RunResult.Stopped, Cause.StopRequested, "it was stopped on request");
        }
        if (job.isPresent() && hasReachedDeadline(job.get(), time)) {
            return attempt.with(RunResult.TimedOut, Cause.Deadline, deadlineMessage(job.get()) + startProblem);
        }
        Optional<PodCondition> disruption = condition(pod, "DisruptionTarget");
        String reason = disruption.isPresent() ? ContainerStates.detail(disruption.get().getReason()) : "";
        String message = HostProgram.isIn(pod.getSpec()) ? "the program was stopped" : "its pod was deleted";
        return attempt.with(RunResult.Interrupted, Cause.PodDeleted, message + reason + startProblem);
    }

    private static boolean isStopRequested(Job job) {
        return !new MarkedObject(job).annotation(Marks.STOP_REQUESTED).isEmpty();
    }

    private static boolean hasReachedDeadline(Job job, Instant time) {
        Optional<Instant> deadline = deadline(job);
        return deadline.isPresent() && !time.plus(ROUNDING).isBefore(deadline.get());
    }

    /** The program is the cause, and would do the same on any node. */
    private static boolean exceededOwnLimit(Pod pod) {
        PodStatus status = pod.getStatus();
        return PodEvents.EVICTED.equals(status.getReason())
                && OWN_LIMIT.matcher(String.valueOf(status.getMessage())).lookingAt();
    }

    /** Why the node has ended a pod, as the end of a message; empty if it has not. */
    private static Optional<String> reasonOfNode(Pod pod) {
        PodStatus status = pod.getStatus();
        if (EVICTIONS.contains(String.valueOf(status.getReason()))) {
            return Optional
                    .of(ContainerStates.detail(status.getReason()) + ContainerStates.detail(status.getMessage()));
        }
        PodCondition disruption = condition(pod, "DisruptionTarget").orElse(null);
        if (disruption == null || BEFORE_DELETION.contains(String.valueOf(disruption.getReason()))) {
            return Optional.empty();
        }
        return Optional
                .of(ContainerStates.detail(disruption.getReason()) + ContainerStates.detail(disruption.getMessage()));
    }

    /**
     * A kubelet removes a stopped pod with a grace period of 0, which can move the deletion timestamp past the exit. A
     * process has completed only if an earlier version of its pod shows that. A Job stores its attempts itself.
     */
    private static boolean isUnprovenSuccess(Attempt attempt, Pod pod) {
        return attempt.result() == RunResult.Succeeded
                && Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())
                && pod.getMetadata().getOwnerReferences().stream().noneMatch(owner -> "Job".equals(owner.getKind()));
    }

    /** The exit time is by the node's clock, and the time of the deletion by the API server's. */
    private static boolean endedBefore(Attempt attempt, Pod pod, Instant deletedAt) {
        Optional<Instant> exit = Timestamps.parse(attempt.finishedAt());
        return exit.isPresent() && exit.get().plus(lagOfNodesClock(pod)).plus(ROUNDING).isBefore(deletedAt);
    }

    /** If the node claims to have started the pod before it was scheduled, its clock is behind by that much. */
    private static Duration lagOfNodesClock(Pod pod) {
        Instant scheduled = Timestamps.orEpoch(condition(pod, "PodScheduled").map(PodCondition::getLastTransitionTime)
                .orElse(pod.getMetadata().getCreationTimestamp()));
        Optional<Instant> started = Timestamps.parse(pod.getStatus().getStartTime());
        if (started.isEmpty() || !started.get().isBefore(scheduled)) {
            return Duration.ZERO;
        }
        return Duration.between(started.get(), scheduled);
    }

    private static Optional<PodCondition> condition(Pod pod, String type) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()))
                .findFirst();
    }
}
