package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.reconcile.internal.Deadlines;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a Job and its pods, with derived counts. It must reflect all earlier writes for the Job.
 *
 * <p>A finished pod is <em>recorded</em> once the status has its UID in {@code uncountedTerminatedPods} or, for a
 * success in an Indexed Job, its index in {@code completedIndexes}.
 */
final class JobSnapshot {
    private static final Duration LONGEST_WAIT = Duration.ofDays(100 * 365);

    private final Job job;
    private final JobSettings settings;
    private final JobStatus status;
    private final Instant now;
    private final Deadlines deadlines;
    private final List<JobPod> pods;
    private final Set<String> recordedSuccesses;
    private final Set<String> recordedFailures;
    private final IndexSet recordedIndexes;
    private final IndexSet succeededIndexes;
    private final IndexSet failedIndexes;
    private final Map<Integer, JobPod> awaitingSuccessors;
    private final FailureStreak streak;

    /** For a clock that is never set back. */
    JobSnapshot(Job job, Collection<Pod> pods, JobMemory memory, Instant now) {
        this(job, pods, memory, now, Deadlines.WALL_CLOCK);
    }

    /**
     * Takes a snapshot.
     *
     * @param pods all of the Job's pods
     * @param memory the state from the last reconciliation
     */
    JobSnapshot(Job job, Collection<Pod> pods, JobMemory memory, Instant now, Deadlines deadlines) {
        this.job = job;
        this.settings = JobSettings.of(job);
        this.status = requireNonNullElse(job.getStatus(), new JobStatus());
        this.now = now;
        this.deadlines = deadlines;
        UncountedTerminatedPods recorded = requireNonNullElse(status.getUncountedTerminatedPods(),
                new UncountedTerminatedPods());
        this.recordedSuccesses = Set.copyOf(requireNonNullElse(recorded.getSucceeded(), List.of()));
        this.recordedFailures = Set.copyOf(requireNonNullElse(recorded.getFailed(), List.of()));
        var policy = job.getSpec().getPodFailurePolicy();
        this.pods = pods.stream()
                .map(pod -> JobPod.of(pod, settings, FailurePolicyMatch.of(policy, pod), recordedFailures,
                        memory.released()))
                .sorted(Comparator.comparingInt(JobPod::index).thenComparing(pod -> pod.pod().getMetadata().getName()))
                .toList();
        this.recordedIndexes = IndexSet.parse(status.getCompletedIndexes(), settings.indexes());
        this.succeededIndexes = recordedIndexes.plus(indexesOf(pod -> pod.tracked() && pod.succeeded()));
        this.failedIndexes = IndexSet.parse(status.getFailedIndexes(), settings.indexes())
                .plus(indexesOf(pod -> pod.tracked() && indexFailed(pod)));
        this.awaitingSuccessors = awaitingSuccessors();
        this.streak = streak(memory.streak());
    }

    Job job() {
        return job;
    }

    JobSettings settings() {
        return settings;
    }

    /** The stored status; empty for a new Job. */
    JobStatus status() {
        return status;
    }

    Instant now() {
        return now;
    }

    /** What is left of a wait; negative once it has ended. */
    Duration left(Instant start, Duration length) {
        // The end of a longer wait may be beyond the range of an Instant.
        return length.compareTo(LONGEST_WAIT) > 0
                ? length.minus(Duration.between(start, now))
                : Duration.between(now, deadlines.corrected(start.plus(length), length, now));
    }

    /** What is left of the pause after failures; at most all of it, because their times come from a node's clock, which may be ahead. */
    Duration pauseLeft(FailureStreak failures) {
        Duration pause = failures.pause();
        return pause.isZero() ? pause : Collections.min(List.of(left(failures.last(), pause), pause));
    }

    boolean deleting() {
        return job.getMetadata().getDeletionTimestamp() != null;
    }

    /** All pods, sorted by completion index. */
    List<JobPod> pods() {
        return pods;
    }

    List<JobPod> active() {
        return pods.stream().filter(JobPod::active).toList();
    }

    int terminating() {
        return count(pod -> pod.stage() == JobPod.Stage.TERMINATING);
    }

    int ready() {
        return count(JobPod::ready);
    }

    /** The number of completions, including those not recorded yet. */
    int succeeded() {
        return settings.indexed()
                ? succeededIndexes.size()
                : Counts.of(status.getSucceeded()) + recordedSuccesses.size()
                        + count(pod -> isNew(pod) && pod.succeeded());
    }

    /** The number of counted failures, including those not recorded yet. */
    int failed() {
        return Counts.of(status.getFailed()) + recordedFailures.size()
                + count(pod -> isNew(pod) && pod.failed() && pod.policyMatch().counts());
    }

    /** The indexes that have succeeded. */
    IndexSet succeededIndexes() {
        return succeededIndexes;
    }

    /** The indexes that will not be retried; empty without backoffLimitPerIndex. */
    IndexSet failedIndexes() {
        return failedIndexes;
    }

    /** The UIDs in {@code uncountedTerminatedPods.succeeded}, which only non-indexed Jobs use. */
    Set<String> recordedSuccesses() {
        return recordedSuccesses;
    }

    /** The UIDs in {@code uncountedTerminatedPods.failed}. */
    Set<String> recordedFailures() {
        return recordedFailures;
    }

    /** Whether the pod's result is recorded, so that its finalizer may be removed. */
    boolean recorded(JobPod pod) {
        return pod.succeeded()
                ? settings.indexed() ? recordedIndexes.contains(pod.index()) : recordedSuccesses.contains(pod.uid())
                : recordedFailures.contains(pod.uid());
    }

    /**
     * With backoffLimitPerIndex, the last failed pod of each index that will be retried. It must remain until its
     * replacement exists, which inherits its failure count.
     */
    Map<Integer, JobPod> awaitingSuccessor() {
        return awaitingSuccessors;
    }

    /** The consecutive failures, including new ones. */
    FailureStreak streak() {
        return streak;
    }

    /** Whether a pod counts as finished but is not recorded yet. */
    private boolean isNew(JobPod pod) {
        return pod.tracked() && pod.counts() && (pod.succeeded() || pod.failed()) && !recorded(pod);
    }

    private boolean indexFailed(JobPod pod) {
        Integer limit = settings.backoffLimitPerIndex();
        return limit != null && pod.failed() && (pod.policyMatch().action() == FailurePolicyMatch.Action.FAIL_INDEX
                || (pod.policyMatch().counts() && JobPodMetadata.failuresBefore(pod.pod()) >= limit));
    }

    private Map<Integer, JobPod> awaitingSuccessors() {
        Map<Integer, JobPod> last = new HashMap<>();
        if (settings.backoffLimitPerIndex() == null) {
            return last;
        }
        Set<Integer> settled = new HashSet<>();
        active().forEach(pod -> settled.add(pod.index()));
        for (JobPod pod : pods) {
            int index = pod.index();
            if (pod.tracked() && pod.counts() && pod.failed() && !settled.contains(index)
                    && !succeededIndexes.contains(index) && !failedIndexes.contains(index)) {
                last.merge(index, pod, (one, other) -> LATEST.compare(one, other) > 0 ? one : other);
            }
        }
        return last;
    }

    private static final Comparator<JobPod> LATEST = Comparator.comparingInt(JobPod::predecessors)
            .thenComparing(pod -> FailureStreak.ended(pod.pod()));

    /** After a restart the streak is read from the ended pods that are still there. */
    private FailureStreak streak(@Nullable FailureStreak known) {
        FailureStreak before = known != null
                ? known
                : FailureStreak.NONE.after(ended(pod -> pod.succeeded() && !isNew(pod)),
                        ended(pod -> pod.failed() && pod.counts() && !isNew(pod)));
        return before.after(ended(pod -> pod.succeeded() && isNew(pod)), ended(pod -> pod.failed() && isNew(pod)));
    }

    private List<Pod> ended(Predicate<JobPod> which) {
        return pods.stream().filter(which).map(JobPod::pod).toList();
    }

    private IndexSet indexesOf(Predicate<JobPod> which) {
        if (!settings.indexed()) {
            return IndexSet.NONE;
        }
        List<Integer> indexes = new ArrayList<>();
        for (JobPod pod : pods) {
            if (pod.counts() && which.test(pod)) {
                indexes.add(pod.index());
            }
        }
        return IndexSet.of(indexes);
    }

    private int count(Predicate<JobPod> which) {
        return (int) pods.stream().filter(which).count();
    }
}
