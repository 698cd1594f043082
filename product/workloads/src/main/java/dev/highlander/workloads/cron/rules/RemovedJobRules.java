package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a job that has left the config file. Its CronJob is suspended, so no further run starts. A run that has
 * begun finishes, with its retries. One that cannot begin is stopped, because no edit can correct it any more, and the
 * jobs that wait for it would wait for ever.
 */
final class RemovedJobRules {
    /** How long a run may take to begin. */
    private static final Duration STUCK = Duration.ofSeconds(10);
    /** How long the Job of a run stays while the history cannot be written. */
    private static final Duration UNRECORDED = Duration.ofMinutes(2);

    private RemovedJobRules() {}

    static @Nullable CronAction stopUnstartedRun(CronState state) {
        if (!isRemoved(state.cron())) {
            return null;
        }
        for (Run run : state.active()) {
            // As for a stop by order, the condition from the wait for admission must be gone first.
            if (run.isStopRequested() || (!run.isSuspended() && run.hasCondition("Suspended"))) {
                continue;
            }
            Instant deadline = state.deadline(run.startedAt().plus(STUCK), STUCK);
            if (state.now().isAfter(deadline) && hasNotBegun(state, run)) {
                return new CronAction.Stop(run.job());
            }
        }
        return null;
    }

    /** Whether a program may run or be tried again, or the history lacks a result that only a Job has. */
    static boolean isFinishing(CronState state) {
        if (!state.active().isEmpty() || state.pods().stream().anyMatch(pod -> !new PodFacts(pod).ended())) {
            return true;
        }
        for (Run run : state.runs()) {
            if (!run.finished() || run.deleting() || state.isRepeated(run)) {
                continue;
            }
            boolean isRecent = state.now().isBefore(run.finishedAt().plus(UNRECORDED));
            if (state.needsNextJob(run) || (isRecent && !run.isRecordedAs(RunResult::hasEnded))) {
                return true;
            }
        }
        return false;
    }

    static boolean isOfUnstartedRun(CronState state, Pod pod) {
        return state.active().stream().anyMatch(run -> pod.hasOwnerReferenceFor(run.job()) && hasNotBegun(state, run));
    }

    private static boolean isRemoved(HasMetadata cron) {
        return new MarkedObject(cron).annotation(Marks.FINGERPRINT).equals(Marks.REMOVED);
    }

    private static boolean hasNotBegun(CronState state, Run run) {
        if (run.isInDoubt() || run.outcome().attemptCount() > 0 || state.isRunningOrDone(run)) {
            return false;
        }
        List<PodFacts> pods = state.podsOf(run);
        return pods.stream().allMatch(pod -> pod.ended() || OutdatedJobs.mayDelete(state, pod));
    }
}
