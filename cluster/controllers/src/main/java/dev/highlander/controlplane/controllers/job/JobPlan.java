package dev.highlander.controlplane.controllers.job;

import static dev.highlander.controlplane.controllers.owned.Counts.unlessNone;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPodsBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The plan of one Job reconciliation, applied in this order: create and delete pods, remove finalizers, write the
 * status.
 *
 * <p>It is safe to stop at any point, because the next snapshot shows what remains to be done.
 *
 * @param podChanges the pods to create and delete
 * @param released the pods whose finalizer to remove, because their result is recorded or irrelevant
 * @param status the resulting status
 * @param again the requeue delay, or null
 */
record JobPlan(PodChanges podChanges, List<JobPod> released, JobStatus status, @Nullable Duration again) {
    /** The limit on UIDs in uncountedTerminatedPods, which keeps the status at about 20 kB, as in Kubernetes. */
    private static final int MAX_UNCOUNTED = 500;

    static JobPlan of(JobSnapshot snapshot) {
        JobOutcome announced = JobOutcome.announced(snapshot.status().getConditions());
        JobOutcome ending = announced != null ? announced : JobOutcome.decide(snapshot);
        // Store the interim condition before deleting pods, so that the outcome cannot change afterwards.
        PodChanges podChanges = ending != null && announced == null
                ? PodChanges.UNCHANGED
                : PodChanges.decide(snapshot, ending);
        return of(snapshot, ending, podChanges);
    }

    /** Plans only the pod accounting, for when creating or deleting pods has failed. */
    static JobPlan withoutPodChanges(JobSnapshot snapshot) {
        JobOutcome announced = JobOutcome.announced(snapshot.status().getConditions());
        return of(snapshot, announced != null ? announced : JobOutcome.decide(snapshot), PodChanges.UNCHANGED);
    }

    private static JobPlan of(JobSnapshot snapshot, @Nullable JobOutcome decided, PodChanges podChanges) {
        PodChanges.PodCounts after = podChanges.after(snapshot);
        JobOutcome ending = decided == null && enough(snapshot, after.active())
                ? JobOutcome.COMPLETIONS_REACHED
                : decided;
        // Compare by UID: deep equality of pods would dominate the cost.
        Set<String> gone = uids(podChanges.surplus());
        Set<String> dismissed = uids(podChanges.dismissed());
        List<JobPod> released = new ArrayList<>();
        List<JobPod> toRecord = new ArrayList<>();
        for (JobPod pod : snapshot.pods()) {
            if (pod.tracked() && !gone.contains(pod.uid())
                    && settled(snapshot, ending, dismissed, pod)) {
                (mustRecord(ending, pod) && !snapshot.recorded(pod) ? toRecord : released).add(pod);
            }
        }
        gone.addAll(uids(released));
        boolean over = ending != null && after.active() == 0 && after.terminating() == 0
                && snapshot.pods().stream().noneMatch(pod -> pod.tracked() && !gone.contains(pod.uid()));
        JobStatus status = status(snapshot, after, ending, over, gone, toRecord);
        return new JobPlan(podChanges, released, status, over ? null : again(snapshot, ending, podChanges));
    }

    /** Whether the Job has enough successes and no active pod. Without {@code completions}, one success is enough. */
    private static boolean enough(JobSnapshot snapshot, int active) {
        Integer completions = snapshot.settings().completions();
        return active == 0 && (completions == null ? snapshot.succeeded() > 0 : snapshot.succeeded() >= completions);
    }

    /** Whether the job is done with a pod. */
    private static boolean settled(JobSnapshot snapshot, @Nullable JobOutcome ending, Set<String> dismissed,
            JobPod pod) {
        JobPod last = snapshot.awaitingSuccessor().get(pod.index());
        return snapshot.deleting() || pod.succeeded()
                || (ending != null && (!pod.active() || dismissed.contains(pod.uid())))
                || (pod.failed() && (last == null || !last.uid().equals(pod.uid())));
    }

    /**
     * Whether a pod's result must be recorded. An unfinished pod counts as failed if the Job fails, and is ignored if
     * it succeeds.
     */
    private static boolean mustRecord(@Nullable JobOutcome ending, JobPod pod) {
        boolean ended = pod.stage() == JobPod.Stage.ENDED;
        boolean failed = (ending == null || ended) ? pod.failed() : !ending.success();
        return pod.counts() && (pod.succeeded() || (failed && pod.policyMatch().counts()));
    }

    private static Set<String> uids(List<JobPod> pods) {
        Set<String> uids = new HashSet<>();
        pods.forEach(pod -> uids.add(pod.uid()));
        return uids;
    }

    private static @Nullable Duration again(JobSnapshot snapshot, @Nullable JobOutcome ending, PodChanges podChanges) {
        Duration deadline = ending == null ? JobOutcome.timeLeft(snapshot) : null;
        Duration pause = podChanges.pause();
        return deadline == null || (pause != null && pause.compareTo(deadline) < 0) ? pause : deadline;
    }

    private static JobStatus status(JobSnapshot snapshot, PodChanges.PodCounts after, @Nullable JobOutcome ending,
            boolean over, Set<String> gone, List<JobPod> toRecord) {
        JobStatus before = snapshot.status();
        Set<String> tracked = new HashSet<>();
        snapshot.pods().stream().filter(pod -> pod.tracked() && !gone.contains(pod.uid())).map(JobPod::uid)
                .forEach(tracked::add);
        Set<String> successes = new LinkedHashSet<>(snapshot.recordedSuccesses());
        Set<String> failures = new LinkedHashSet<>(snapshot.recordedFailures());
        // Move recorded pods whose finalizer is gone into the counters, exactly once.
        successes.retainAll(tracked);
        failures.retainAll(tracked);
        int succeeded = Counts.of(before.getSucceeded()) + snapshot.recordedSuccesses().size() - successes.size();
        int failed = Counts.of(before.getFailed()) + snapshot.recordedFailures().size() - failures.size();
        boolean indexed = snapshot.settings().indexed();
        for (JobPod pod : toRecord) {
            if (successes.size() + failures.size() < MAX_UNCOUNTED && !(indexed && pod.succeeded())) {
                (pod.succeeded() ? successes : failures).add(pod.uid());
            }
        }
        JobStatusBuilder status = new JobStatusBuilder(before).withActive(unlessNone(after.active()))
                .withReady(after.ready()).withTerminating(after.terminating())
                .withFailed(unlessNone(failed))
                .withSucceeded(unlessNone(indexed ? snapshot.succeededIndexes().size() : succeeded))
                .withUncountedTerminatedPods(new UncountedTerminatedPodsBuilder()
                        .withSucceeded(List.copyOf(successes)).withFailed(List.copyOf(failures)).build());
        if (indexed) {
            String indexes = snapshot.succeededIndexes().toString();
            status.withCompletedIndexes(indexes.isEmpty() ? null : indexes).withFailedIndexes(
                    snapshot.settings().backoffLimitPerIndex() == null ? null : snapshot.failedIndexes().toString());
        }
        conditions(snapshot, ending, over, status);
        return status.build();
    }

    private static void conditions(JobSnapshot snapshot, @Nullable JobOutcome ending, boolean over,
            JobStatusBuilder status) {
        List<JobCondition> conditions = requireNonNullElse(snapshot.status().getConditions(), List.of());
        String now = JobConditions.time(snapshot.now());
        boolean suspended = snapshot.settings().suspended();
        if (snapshot.status().getStartTime() == null && !suspended) {
            status.withStartTime(now);
        }
        if (ending != null) {
            conditions = JobConditions.with(conditions, ending.interimCondition(), true, ending.reason(),
                    ending.message(),
                    snapshot.now());
            if (over) {
                conditions = JobConditions.with(conditions, ending.conclusion(), true, ending.reason(),
                        ending.message(), snapshot.now());
                status.withCompletionTime(ending.success() ? now : null);
            }
        } else if (!snapshot.deleting()) {
            if (suspended) {
                conditions = JobConditions.with(conditions, "Suspended", true, "JobSuspended", "Job suspended",
                        snapshot.now());
            } else if (JobConditions.suspended(conditions)) {
                conditions = JobConditions.with(conditions, "Suspended", false, "JobResumed", "Job resumed",
                        snapshot.now());
                // Resuming restarts the active deadline.
                status.withStartTime(now);
            }
        }
        status.withConditions(conditions);
    }
}
