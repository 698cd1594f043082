package dev.highlander.controlplane.controllers.job;

import static dev.highlander.controlplane.controllers.owned.Counts.unlessNone;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPodsBuilder;
import dev.highlander.controlplane.controllers.owned.Counts;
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
 * @param staffing the pods to create and delete
 * @param released the pods whose finalizer to remove, because their result is recorded or irrelevant
 * @param status the resulting status
 * @param again the requeue delay, or null
 */
record JobPlan(Staffing staffing, List<JobPod> released, JobStatus status, @Nullable Duration again) {
    /** The limit on UIDs in uncountedTerminatedPods, which keeps the status at about 20 kB, as in Kubernetes. */
    private static final int MOST_BOOKED = 500;

    static JobPlan of(JobPicture picture) {
        JobEnding announced = JobEnding.announced(picture.status().getConditions());
        JobEnding ending = announced != null ? announced : JobEnding.decide(picture);
        // Store the interim condition before deleting pods, so that the outcome cannot change afterwards.
        Staffing staffing = ending != null && announced == null
                ? Staffing.UNCHANGED
                : Staffing.decide(picture, ending);
        return of(picture, ending, staffing);
    }

    /** Plans only the pod accounting, for when creating or deleting pods has failed. */
    static JobPlan withoutStaffing(JobPicture picture) {
        JobEnding announced = JobEnding.announced(picture.status().getConditions());
        return of(picture, announced != null ? announced : JobEnding.decide(picture), Staffing.UNCHANGED);
    }

    private static JobPlan of(JobPicture picture, @Nullable JobEnding decided, Staffing staffing) {
        Staffing.Headcount after = staffing.after(picture);
        JobEnding ending = decided == null && enough(picture, after.active()) ? JobEnding.COMPLETIONS_REACHED : decided;
        // Compare by UID: deep equality of pods would dominate the cost.
        Set<String> gone = uids(staffing.surplus());
        Set<String> dismissed = uids(staffing.dismissed());
        List<JobPod> released = new ArrayList<>();
        List<JobPod> toBook = new ArrayList<>();
        for (JobPod pod : picture.pods()) {
            if (pod.tracked() && !gone.contains(pod.uid())
                    && settled(picture, ending, dismissed, pod)) {
                (says(ending, pod) && !picture.booked(pod) ? toBook : released).add(pod);
            }
        }
        gone.addAll(uids(released));
        boolean over = ending != null && after.active() == 0 && after.terminating() == 0
                && picture.pods().stream().noneMatch(pod -> pod.tracked() && !gone.contains(pod.uid()));
        JobStatus status = status(picture, after, ending, over, gone, toBook);
        return new JobPlan(staffing, released, status, over ? null : again(picture, ending, staffing));
    }

    /** Whether the Job has enough successes and no active pod. Without {@code completions}, one success is enough. */
    private static boolean enough(JobPicture picture, int active) {
        Integer completions = picture.terms().completions();
        return active == 0 && (completions == null ? picture.succeeded() > 0 : picture.succeeded() >= completions);
    }

    /** Whether the job is done with a pod. */
    private static boolean settled(JobPicture picture, @Nullable JobEnding ending, Set<String> dismissed,
            JobPod pod) {
        JobPod last = picture.awaitingSuccessor().get(pod.index());
        return picture.deleting() || pod.succeeded()
                || (ending != null && (!pod.active() || dismissed.contains(pod.uid())))
                || (pod.failed() && (last == null || !last.uid().equals(pod.uid())));
    }

    /**
     * Whether a pod's result must be recorded. An unfinished pod counts as failed if the Job fails, and is ignored if
     * it succeeds.
     */
    private static boolean says(@Nullable JobEnding ending, JobPod pod) {
        boolean ended = pod.stage() == JobPod.Stage.ENDED;
        boolean failed = (ending == null || ended) ? pod.failed() : !ending.success();
        return pod.counts() && (pod.succeeded() || (failed && pod.judgement().counts()));
    }

    private static Set<String> uids(List<JobPod> pods) {
        Set<String> uids = new HashSet<>();
        pods.forEach(pod -> uids.add(pod.uid()));
        return uids;
    }

    private static @Nullable Duration again(JobPicture picture, @Nullable JobEnding ending, Staffing staffing) {
        Duration deadline = ending == null ? JobEnding.timeLeft(picture) : null;
        Duration pause = staffing.pause();
        return deadline == null || (pause != null && pause.compareTo(deadline) < 0) ? pause : deadline;
    }

    private static JobStatus status(JobPicture picture, Staffing.Headcount after, @Nullable JobEnding ending,
            boolean over, Set<String> gone, List<JobPod> toBook) {
        JobStatus before = picture.status();
        Set<String> tracked = new HashSet<>();
        picture.pods().stream().filter(pod -> pod.tracked() && !gone.contains(pod.uid())).map(JobPod::uid)
                .forEach(tracked::add);
        Set<String> successes = new LinkedHashSet<>(picture.bookedSuccesses());
        Set<String> failures = new LinkedHashSet<>(picture.bookedFailures());
        // Move recorded pods whose finalizer is gone into the counters, exactly once.
        successes.retainAll(tracked);
        failures.retainAll(tracked);
        int succeeded = Counts.of(before.getSucceeded()) + picture.bookedSuccesses().size() - successes.size();
        int failed = Counts.of(before.getFailed()) + picture.bookedFailures().size() - failures.size();
        boolean indexed = picture.terms().indexed();
        for (JobPod pod : toBook) {
            if (successes.size() + failures.size() < MOST_BOOKED && !(indexed && pod.succeeded())) {
                (pod.succeeded() ? successes : failures).add(pod.uid());
            }
        }
        JobStatusBuilder status = new JobStatusBuilder(before).withActive(unlessNone(after.active()))
                .withReady(after.ready()).withTerminating(after.terminating())
                .withFailed(unlessNone(failed))
                .withSucceeded(unlessNone(indexed ? picture.succeededIndexes().size() : succeeded))
                .withUncountedTerminatedPods(new UncountedTerminatedPodsBuilder()
                        .withSucceeded(List.copyOf(successes)).withFailed(List.copyOf(failures)).build());
        if (indexed) {
            String indexes = picture.succeededIndexes().toString();
            status.withCompletedIndexes(indexes.isEmpty() ? null : indexes).withFailedIndexes(
                    picture.terms().backoffLimitPerIndex() == null ? null : picture.failedIndexes().toString());
        }
        conditions(picture, ending, over, status);
        return status.build();
    }

    private static void conditions(JobPicture picture, @Nullable JobEnding ending, boolean over,
            JobStatusBuilder status) {
        List<JobCondition> conditions = requireNonNullElse(picture.status().getConditions(), List.of());
        String now = JobConditions.time(picture.now());
        boolean suspended = picture.terms().suspended();
        if (picture.status().getStartTime() == null && !suspended) {
            status.withStartTime(now);
        }
        if (ending != null) {
            conditions = JobConditions.with(conditions, ending.announcement(), true, ending.reason(), ending.message(),
                    picture.now());
            if (over) {
                conditions = JobConditions.with(conditions, ending.conclusion(), true, ending.reason(),
                        ending.message(), picture.now());
                status.withCompletionTime(ending.success() ? now : null);
            }
        } else if (!picture.deleting()) {
            if (suspended) {
                conditions = JobConditions.with(conditions, "Suspended", true, "JobSuspended", "Job suspended",
                        picture.now());
            } else if (JobConditions.suspended(conditions)) {
                conditions = JobConditions.with(conditions, "Suspended", false, "JobResumed", "Job resumed",
                        picture.now());
                // Resuming restarts the active deadline.
                status.withStartTime(now);
            }
        }
        status.withConditions(conditions);
    }
}
