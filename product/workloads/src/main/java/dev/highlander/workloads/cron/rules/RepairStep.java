package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.pipeline.plan.Removal;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Step 2: ends, repeats or replaces the Jobs that Kubernetes would leave open or count wrongly. */
final class RepairStep {
    private RepairStep() {}

    static @Nullable CronAction next(CronState state) {
        return Rule.first(state,
                // Before repairJobs deletes the interrupted Job.
                RepairStep::retractSuccess,
                RepairStep::repairJobs,
                RemovedJobRules::stopUnstartedRun,
                OutdatedJobs::next,
                RepairStep::removeRestoredPod,
                BacklogRules::track);
    }

    /** The event of an eviction may arrive after the Job has been recorded as a success. */
    private static @Nullable CronAction retractSuccess(CronState state) {
        for (Run run : state.runs()) {
            Instant time = run.scheduledTime();
            if (time == null || !state.wasInterrupted(run) || !state.recordedSuccesses().contains(time)
                    || hasSuccessfulJob(state, time)) {
                continue;
            }
            RunHistory history = state.history().withSucceeded(state.recordedSuccesses().minus(time).format());
            if (run.isOfBacklog() && state.backlogEntry(run) == null) {
                history = history.with(Backlogs.reopen(state.backlog(), BacklogRules.newEntry(state, run)));
            }
            return new CronAction.Save(history);
        }
        return null;
    }

    private static boolean hasSuccessfulJob(CronState state, Instant time) {
        return state.runs().stream().anyMatch(run -> state.hasSucceeded(run) && time.equals(run.scheduledTime()));
    }

    private static @Nullable CronAction repairJobs(CronState state) {
        for (Run run : state.runs()) {
            CronAction action = run.deleting() ? null : repair(state, run);
            if (action != null) {
                return action;
            }
        }
        return null;
    }

    private static @Nullable CronAction repair(CronState state, Run run) {
        if (run.isFromResumedCronJob()) {
            return new CronAction.Delete(run.job(),
                    "Kubernetes scheduled it because the CronJob was resumed; resume the workload instead");
        }
        Run successor = state.successor(run);
        if (successor != null) {
            // A request to stop the run can arrive just after its next Job was created.
            if (run.isStopRequested() && !successor.isStopRequested()) {
                return new CronAction.Stop(successor.job());
            }
            return new CronAction.Delete(run.job(), "a later attempt repeats it");
        }
        if (state.needsNextJob(run)) {
            return new CronAction.Create(RunJobs.successor(state, run),
                    DisplayNames.ofPrevious(run.job()) + (state.wasInterrupted(run) ? " was interrupted" : " failed"));
        }
        if (run.finished()) {
            return null;
        }
        if (run.isStopRequested()) {
            // The condition Suspended confirms the stop, so the one from the wait for admission must be gone first.
            return run.isSuspended() || run.hasCondition("Suspended") ? null : new CronAction.Stop(run.job());
        }
        if (!run.isSuspended() && run.outcome().hasUncountedSuccess(state.podsOf(run))) {
            return new CronAction.Complete(run.job());
        }
        return run.held() ? null : stopSidecars(state, run);
    }

    private static @Nullable CronAction stopSidecars(CronState state, Run run) {
        for (PodFacts pod : state.podsOf(run)) {
            if (pod.keptAliveBySidecar()) {
                return pod.completed()
                        ? new CronAction.Complete(run.job())
                        : new CronAction.Delete(pod.pod(), "its main container failed and a sidecar runs on");
            }
        }
        return null;
    }

    /** A restored Job does not recognise its restored pod, and starts another. */
    private static @Nullable CronAction removeRestoredPod(CronState state) {
        for (Pod pod : state.pods()) {
            if (!Removal.isRestoredByVelero(pod) || !pod.getMetadata().getOwnerReferences().isEmpty()
                    || pod.isMarkedForDeletion()) {
                continue;
            }
            for (Run run : state.unfinished()) {
                if (pod.getMetadata().getName().startsWith(run.name() + "-")) {
                    return new CronAction.Delete(pod, "its restored Job starts a pod of its own");
                }
            }
        }
        return null;
    }
}
