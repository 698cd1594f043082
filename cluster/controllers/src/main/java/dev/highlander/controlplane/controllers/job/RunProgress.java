package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.host.HostProgram;
import dev.highlander.host.RunWrites;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays the status of a host program's run while it would only tell that a pod is active or ready. A short run has ended
 * by then, and saves those writes. A result, a stop and the start of a deadline are never delayed. Thread-safe.
 */
final class RunProgress {
    private final TimeSource time;
    /** When each Job's status first had a change that is not written yet, in the nanoseconds of {@link #time}. */
    private final Map<NamespacedName, Long> unwrittenSince = new ConcurrentHashMap<>();

    RunProgress(TimeSource time) {
        this.time = time;
    }

    /** How much longer the write of this status should wait; zero or less if it is due. */
    Duration delay(Job job, JobStatus next) {
        JobStatus stored = requireNonNullElseGet(job.getStatus(), JobStatus::new);
        if (!HostProgram.isRun(job) || next.equals(stored) || !isOnlyProgress(job, stored, next)) {
            return Duration.ZERO;
        }
        long since = unwrittenSince.computeIfAbsent(NamespacedName.of(job), _ -> time.nanos());
        return RunWrites.PROGRESS_DELAY.minus(time.since(since));
    }

    void forget(NamespacedName job) {
        unwrittenSince.remove(job);
    }

    private static boolean isOnlyProgress(Job job, JobStatus stored, JobStatus next) {
        boolean startsDeadline = job.getSpec().getActiveDeadlineSeconds() != null
                && !Objects.equals(stored.getStartTime(), next.getStartTime());
        return !startsDeadline && holdingConditions(stored).equals(holdingConditions(next))
                && Counts.of(stored.getSucceeded()) == Counts.of(next.getSucceeded())
                && Counts.of(stored.getFailed()) == Counts.of(next.getFailed())
                && uncounted(stored).equals(uncounted(next));
    }

    private static List<JobCondition> holdingConditions(JobStatus status) {
        return requireNonNullElseGet(status.getConditions(), List::<JobCondition>of).stream()
                .filter(condition -> "True".equals(condition.getStatus())).toList();
    }

    private static UncountedTerminatedPods uncounted(JobStatus status) {
        return requireNonNullElseGet(status.getUncountedTerminatedPods(), UncountedTerminatedPods::new);
    }
}
