package dev.highlander.workloads.cron.rules;

import dev.highlander.host.HostProgram;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.pipeline.plan.FailedPulls;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link RepairStep} for Jobs that have not started when the spec changes. A Job that waits for admission is
 * replaced at once. The pod of an admitted one may have started without a report, so it takes three steps:
 *
 * <ol>
 * <li>Its pod is deleted, if it has no node, lacks its claim, or reports why it cannot start. Any other keeps its spec.
 * <li>The Job is suspended, so that it creates no further pod.
 * <li>Once the Job controller and the node have confirmed both, a new Job gets the remaining attempts. The pod counts as
 * an attempt unless it is one of the {@link UnstartedPods}.
 * </ol>
 */
final class OutdatedJobs {
    /** How long a run may take to start before a changed template replaces it. */
    private static final Duration STUCK = Duration.ofSeconds(10);
    /** How long times that are given up wait for the nodes of other withdrawn runs, so that one warning names all. */
    private static final Duration COMMON_WARNING = Duration.ofSeconds(30);

    private OutdatedJobs() {}

    static @Nullable CronAction next(CronState state) {
        List<Run> replaceable = new ArrayList<>();
        boolean moreWillFollow = false;
        for (Run run : state.unfinished()) {
            if (run.deleting() || run.isStopRequested()) {
                continue;
            }
            Instant withdrawnAt = run.withdrawnAt();
            if (isReplaceable(state, run)) {
                replaceable.add(run);
            } else if (withdrawnAt != null) {
                moreWillFollow |= state.now()
                        .isBefore(state.deadline(withdrawnAt.plus(COMMON_WARNING), COMMON_WARNING));
            } else if (mustWithdraw(state, run)) {
                return new CronAction.Withdraw(run.job(), activePods(state, run).stream().map(PodFacts::pod).toList(),
                        endedAttempts(state, run));
            }
        }
        return replaceable.isEmpty() ? null : replace(state, replaceable, moreWillFollow);
    }

    private static boolean isReplaceable(CronState state, Run run) {
        if (run.held()) {
            return !run.isInDoubt() && isHeldOnOldSpec(state, run);
        }
        return run.outcome().awaitsReplacement() && state.podsOf(run).stream().allMatch(OutdatedJobs::isOver);
    }

    private static boolean isOver(PodFacts pod) {
        return pod.ended() || (pod.ending() && hasNotReachedNode(pod.pod()));
    }

    private static boolean hasNotReachedNode(Pod pod) {
        return pod.getSpec().getNodeName() == null || StartClaim.isMissing(pod);
    }

    private static boolean mustWithdraw(CronState state, Run run) {
        // The condition Suspended confirms the withdrawal, so the one from the wait for admission must be gone first.
        if (run.isSuspended() || run.hasCondition("Suspended") || run.hasCondition("Failed")) {
            return false;
        }
        List<PodFacts> active = activePods(state, run);
        if (active.isEmpty()
                && state.podsOf(run).stream().anyMatch(pod -> UnstartedPods.isDeletedAsOutdated(pod.pod()))) {
            return true; // only the first of the two writes has succeeded
        }
        return isStuckOnOldSpec(state, run) && run.mayRetry() && active.stream().allMatch(pod -> mayDelete(state, pod));
    }

    private static List<PodFacts> activePods(CronState state, Run run) {
        return state.podsOf(run).stream().filter(pod -> !pod.ended() && !pod.ending()).toList();
    }

    /** A pod that is silent may be running, and a deletion would stop it. */
    static boolean mayDelete(CronState state, PodFacts pod) {
        if (hasNotReachedNode(pod.pod()) || !PodNotice.START_HELD.messageOf(pod.pod()).isEmpty()) {
            return true;
        }
        // An init container is at work, or the program has ended and the pod is about to.
        if (Attempts.current(pod.pod()).isPresent()) {
            return false;
        }
        return !pod.lastError().isEmpty() || state.blockedPods().contains(pod.pod().getMetadata().getUid());
    }

    /**
     * Leaves out the attempt of a pod whose node has yet to report. A guarded Job counts such a pod as failed as soon as it is deleted, so the pod
     * carries the count from before.
     */
    private static int endedAttempts(CronState state, Run run) {
        List<Attempt> ended = run.outcome().attempts().stream().filter(attempt -> attempt.result().hasEnded()).toList();
        int attempts = new RunOutcome(run, ended).ownAttemptCount();
        List<PodFacts> unconfirmed = state.podsOf(run).stream()
                .filter(pod -> UnstartedPods.isDeletedAsOutdated(pod.pod()) && !StartClaim.isWithdrawn(pod.pod())
                        && !UnstartedPods.of(run.job()).contains(pod.pod().getMetadata().getUid()))
                .toList();
        if (unconfirmed.isEmpty()) {
            return attempts;
        }
        int before = 0;
        for (PodFacts pod : unconfirmed) {
            before = Math.max(before, RunState.parseCount(pod.annotation(UnstartedPods.OUTDATED)));
        }
        return Math.max(before, attempts - unconfirmed.size());
    }

    /** A scheduled run that never started counts as a late time, so that a corrected spec starts no flood. */
    private static @Nullable CronAction replace(CronState state, List<Run> runs, boolean moreWillFollow) {
        // The newest Job's time is the latest, unless a later one is due.
        Instant latest = state.due().isEmpty() ? ScheduledTimes.lastWithJob(state) : null;
        boolean awaitsCatchUp = state.policy().catchesUpAll() && !mayCatchUp(state);
        for (Run run : runs) {
            Instant time = lateTime(run);
            String missed = time == null ? null : whyMissed(state, time, latest);
            if (time == null) {
                return createSuccessor(state, run);
            } else if (missed == null && !awaitsCatchUp) {
                return createSuccessor(state, run);
            } else if (missed != null && !moreWillFollow) {
                return state.lastMissed().isBefore(time)
                        ? ScheduledTimes.miss(state.history(), state.cursor(), missedTimes(state, runs, latest), missed)
                        : new CronAction.Delete(run.job(), missed);
            }
        }
        return null;
    }

    private static CronAction createSuccessor(CronState state, Run run) {
        return new CronAction.Create(RunJobs.successor(state, run),
                DisplayNames.ofPrevious(run.job()) + " was not running, and the spec has changed");
    }

    /** The time of a scheduled run that was admitted but has made no attempt; null for any other run. */
    private static @Nullable Instant lateTime(Run run) {
        return run.held() || run.isOfBacklog() || run.outcome().attemptCount() > 0 ? null : run.scheduledTime();
    }

    private static @Nullable String whyMissed(CronState state, Instant time, @Nullable Instant latest) {
        String tooLate = ScheduledTimes.pastDeadline(state, time);
        if (tooLate != null || state.policy().catchesUpAll()) {
            return tooLate;
        }
        if (state.suspended()) {
            return ScheduledTimes.SUSPENDED;
        }
        return time.equals(latest) ? null : ScheduledTimes.pastCatchUp(state, time);
    }

    /** All times that are given up, so that hundreds of stuck runs cause one warning. */
    private static List<Instant> missedTimes(CronState state, List<Run> runs, @Nullable Instant latest) {
        List<Instant> times = new ArrayList<>();
        for (Run run : runs) {
            Instant time = lateTime(run);
            if (time != null && whyMissed(state, time, latest) != null) {
                times.add(time);
            }
        }
        Collections.sort(times);
        return times;
    }

    /** The withdrawn Jobs serve as a backlog, with its limit on parallel runs. */
    private static boolean mayCatchUp(CronState state) {
        long active = state.unfinishedRetries().stream().filter(run -> !isReplaceable(state, run)).count();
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
        return state.now().isAfter(state.deadline(run.startedAt().plus(timeout), timeout))
                && !state.isRunningOrDone(run);
    }

    /**
     * Whether the guard has chosen other images since a Job was created: a tag has another digest, or a pod cannot pull
     * an agent that the template no longer has. The same holds for a Job with {@code failover} from a leader of 0.10.0.
     */
    private static boolean hasOldImages(CronState state, Run run) {
        PodSpec present = run.job().getSpec().getTemplate().getSpec();
        if (HostProgram.needsOldServer(present)) {
            return !HostProgram.needsOldServer(state.podTemplate());
        }
        if (present == null || !GuardedPod.hasAgent(present)) {
            return false;
        }
        List<Pod> pods = state.podsOf(run).stream().map(PodFacts::pod).toList();
        return ImagePins.hasMoved(present, state.podTemplate()) || new FailedPulls(pods).areEndedBy(state.cron());
    }
}
