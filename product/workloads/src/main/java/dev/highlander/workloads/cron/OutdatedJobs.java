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
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of {@link RepairStep} for Jobs that are not running when the spec changes. A running one is left alone. */
final class OutdatedJobs {
    /** How long a run may take to start before a changed template replaces it. */
    private static final Duration STUCK = Duration.ofSeconds(10);

    private OutdatedJobs() {}

    static boolean needsReplacement(CronState state, Run run) {
        return run.held()
                ? !run.isInDoubt() && isHeldOnOldSpec(state, run)
                : isStuckOnOldSpec(state, run) && run.mayRetry();
    }

    /** A scheduled run that never started counts as a late time, so that a corrected spec starts no flood. */
    static @Nullable CronAction replace(CronState state, Run run) {
        Instant time = lateTime(run);
        if (time != null) {
            String missed = whyMissed(state, time, () -> latestTime(state));
            if (missed != null) {
                return state.lastMissed().isBefore(time)
                        ? ScheduledTimes.miss(state.history(), state.cursor(), missedTimes(state), missed)
                        : new CronAction.Delete(run.job(), missed);
            }
            if (state.policy().catchesUpAll() && !mayCatchUp(state)) {
                return null;
            }
            if (state.suspended()) {
                return new CronAction.Delete(run.job(), "the workload was suspended before the run could start");
            }
        }
        return new CronAction.Create(RunJobs.successor(state, run),
                "Job " + run.name() + " was not running, and the spec has changed");
    }

    /** The time of a scheduled run that was admitted but never started; null for any other run. */
    private static @Nullable Instant lateTime(Run run) {
        return run.held() || run.isOfBacklog() || !run.outcome().neverStarted() ? null : run.scheduledTime();
    }

    private static @Nullable String whyMissed(CronState state, Instant time, Supplier<@Nullable Instant> latest) {
        String tooLate = ScheduledTimes.pastDeadline(state, time);
        if (tooLate != null || state.policy().catchesUpAll()) {
            return tooLate;
        }
        return time.equals(latest.get()) ? null : ScheduledTimes.pastCatchUp(state, time);
    }

    /** The newest Job's time, unless a later one is due. It looks at every Job. */
    private static @Nullable Instant latestTime(CronState state) {
        return state.due().isEmpty() ? ScheduledTimes.lastWithJob(state) : null;
    }

    /** All times that are given up, so that hundreds of stuck runs cause one warning. */
    private static List<Instant> missedTimes(CronState state) {
        Instant latest = latestTime(state);
        List<Instant> times = new ArrayList<>();
        for (Run run : state.unfinished()) {
            Instant time = lateTime(run);
            if (time != null && needsReplacement(state, run) && whyMissed(state, time, () -> latest) != null) {
                times.add(time);
            }
        }
        Collections.sort(times);
        return times;
    }

    /** The stuck Jobs serve as a backlog, with its limit on parallel runs. */
    private static boolean mayCatchUp(CronState state) {
        long active = state.unfinishedRetries().stream().filter(run -> !needsReplacement(state, run)).count();
        return !state.suspended() && active < BacklogRules.MAX_PARALLEL_CATCH_UP;
    }

    /** A run starts with the spec that holds when it is admitted. */
    private static boolean isHeldOnOldSpec(CronState state, Run run) {
        Backlog.Started entry = state.backlogEntry(run);
        if (run.waitsInBacklog() && (entry == null || entry.cancelled())) {
            return false; // BacklogRules.track records or deletes it.
        }
        // A Job that somebody has written by hand has neither annotation.
        String template = run.annotation(Marks.TEMPLATE);
        String limits = run.annotation(Run.LIMITS);
        return (!template.isEmpty() && !template.equals(templateOfNewJobs(state)))
                || (!limits.isEmpty() && !limits.equals(RunJobs.limits(state.cron()))) || hasOldImages(state, run);
    }

    private static @Nullable String templateOfNewJobs(CronState state) {
        return state.cron().getSpec().getJobTemplate().getMetadata().getAnnotations().get(Marks.TEMPLATE);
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
