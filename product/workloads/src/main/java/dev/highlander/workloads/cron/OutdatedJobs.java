package dev.highlander.workloads.cron;

import dev.highlander.resources.custom.Backlog;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.pipeline.plan.FailedPulls;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;
import java.util.List;

/** The part of {@link RepairStep} for Jobs that are not running when the spec changes. A running one is left alone. */
final class OutdatedJobs {
    /** How long a run may take to start before a changed template replaces it. */
    private static final Duration STUCK = Duration.ofSeconds(10);

    private OutdatedJobs() {}

    static boolean needsReplacement(CronState state, Run run) {
        return run.held() ? isHeldOnOldSpec(state, run) : isStuckOnOldSpec(state, run) && run.mayRetry();
    }

    static CronAction replace(CronState state, Run run) {
        return new CronAction.Create(RunJobs.successor(state, run),
                "Job " + run.name() + " was not running, and the spec has changed");
    }

    /** A Job with an old digest is never admitted, because another run may have used the new digest already. */
    private static boolean isHeldOnOldSpec(CronState state, Run run) {
        Backlog.Started entry = state.backlogEntry(run);
        if (entry != null) {
            return !entry.cancelled() && (state.isOutdated(run) || hasOldImages(state, run));
        }
        return !run.isOfBacklog() && hasOldImages(state, run);
    }

    private static boolean isStuckOnOldSpec(CronState state, Run run) {
        if (!state.isOutdated(run) && !hasOldImages(state, run)) {
            return false;
        }
        // A Job of an earlier version has no digest. It is left alone while its pod may just be starting.
        Duration timeout = run.annotation(Marks.TEMPLATE).isEmpty() ? ScheduledTimes.CATCH_UP : STUCK;
        return state.now().isAfter(run.startedAt().plus(timeout)) && !state.isRunningOrDone(run);
    }

    /**
     * Whether the guard has chosen other images since a Job was created: a tag has another digest, or a pod cannot pull
     * an agent that the template no longer has.
     */
    private static boolean hasOldImages(CronState state, Run run) {
        PodSpec present = run.job().getSpec().getTemplate().getSpec();
        if (present == null || !GuardedPod.isGuarded(present)) {
            return false;
        }
        List<Pod> pods = state.podsOf(run).stream().map(PodFacts::pod).toList();
        return ImagePins.hasMoved(present, state.podTemplate()) || new FailedPulls(pods).areEndedBy(state.cron());
    }
}
