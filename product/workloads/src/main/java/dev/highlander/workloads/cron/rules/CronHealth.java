package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.HostProgram;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds out why a cron job is unhealthy. */
public final class CronHealth {
    private CronHealth() {}

    /**
     * The most telling fault, if there is any.
     *
     * @param warnings the latest warning event of a Job or pod
     */
    public static Optional<Fault> fault(CronState state, Function<HasMetadata, Optional<Fault>> warnings) {
        Fault fault = StalledRuns.onLostNode(state);
        if (fault == null) {
            fault = ofActiveRuns(state, warnings);
        }
        if (fault == null) {
            fault = failedLastRun(state);
        }
        if (fault == null) {
            fault = missedTime(state);
        }
        if (fault == null) {
            fault = failedBacklog(state);
        }
        return Optional.ofNullable(fault);
    }

    /**
     * The oldest overdue run, unless {@link #fault} knows why it does not end. It takes precedence over that method.
     *
     * @param longestSuccess the duration of the longest recorded success; called only for a run that has lasted long
     */
    public static Optional<Fault> overdue(CronState state, Function<HasMetadata, Optional<Fault>> warnings,
            Supplier<Optional<Duration>> longestSuccess) {
        if (StalledRuns.onLostNode(state) != null) {
            return Optional.empty();
        }
        for (Run run : state.unfinished()) {
            if (notRunning(state, run, warnings) != null) {
                continue;
            }
            Fault overdue = StalledRuns.overdue(state, run, longestSuccess);
            if (overdue != null) {
                return Optional.of(overdue);
            }
        }
        return Optional.empty();
    }

    private static @Nullable Fault ofActiveRuns(CronState state, Function<HasMetadata, Optional<Fault>> warnings) {
        for (Run run : state.unfinished()) {
            Fault fault = notRunning(state, run, warnings);
            if (fault != null) {
                return fault;
            }
        }
        return null;
    }

    private static @Nullable Fault notRunning(CronState state, Run run,
            Function<HasMetadata, Optional<Fault>> warnings) {
        if (run.isBetweenAttempts()) {
            return new Fault("RunFailing", "run " + run.runName() + ": " + RetryDelayRules.describePause(run));
        }
        if (run.held() || run.deleting() || run.isStopRequested() || run.withdrawnAt() != null
                || state.isRunningOrDone(run)) {
            return null;
        }
        List<PodFacts> pods = new ArrayList<>(state.podsOf(run));
        if (pods.isEmpty()) {
            Fault warning = warnings.apply(run.job()).orElse(null);
            if (warning == null && state.now().isAfter(run.startedAt().plus(ScheduledTimes.ON_TIME))) {
                return Reason.NoPod.fault(DisplayNames.of(run.job())
                        + (HostProgram.isRun(run.job()) ? " has not started" : " has no pod"));
            }
            return warning;
        }
        pods.removeIf(PodFacts::ending);
        pods.sort(Comparator.comparing(CronHealth::createdAt).reversed());
        for (PodFacts pod : pods) {
            if (!pod.lastError().isEmpty()) {
                return new Fault("RunFailing", DisplayNames.of(run.job()) + ": " + pod.lastError());
            }
            Fault warning = warnings.apply(pod.pod()).orElse(null);
            if (warning != null && !GuardedPod.isAtGate(pod.pod())) {
                return warning;
            }
        }
        return null;
    }

    private static Instant createdAt(PodFacts pod) {
        return Timestamps.orEpoch(pod.pod().getMetadata().getCreationTimestamp());
    }

    private static @Nullable Fault failedLastRun(CronState state) {
        RunHistory.LastRun last = RecordResultStep.lastRunOrNewFailure(state);
        if (last.error().isEmpty()
                || state.backlog().failures().stream().anyMatch(failure -> failure.job().equals(last.job()))) {
            return null;
        }
        String name = HostProgram.isIn(state.podTemplate()) ? last.job() : "Job " + last.job();
        for (Run run : state.runs()) {
            if (run.name().equals(last.job()) && !run.runName().equals(last.job())) {
                name = run.runName(); // the name that `runs` and `logs --run` use
            }
        }
        return Reason.LastRunFailed.fault("its last run, " + name + ", did not succeed: " + last.error());
    }

    private static @Nullable Fault missedTime(CronState state) {
        Instant next = state.nextCatchUp();
        List<Instant> due = state.due();
        if (next == null && !due.isEmpty()) {
            next = due.getFirst();
        }
        // With Replace, the old run may use its whole grace period.
        long grace = requireNonNullElse(state.podTemplate().getTerminationGracePeriodSeconds(), 0L);
        Duration tolerance = ScheduledTimes.ON_TIME.plusSeconds(state.policy().replacesActiveRun() ? grace : 0);
        if (next != null && state.isLate(next, tolerance)) {
            return Reason.MissedSchedule.fault(
                    "the run of " + next + " has not started" + (state.busy() ? ": an earlier run has not ended" : ""));
        }
        String missed = state.history().schedule().missed();
        return missed.isEmpty() ? null : Reason.MissedSchedule.fault("missed the scheduled time " + missed);
    }

    private static @Nullable Fault failedBacklog(CronState state) {
        List<Backlog.Failure> failures = state.backlog().failures();
        if (failures.isEmpty()) {
            return null;
        }
        Backlog.Failure last = failures.getLast();
        String subject = failures.size() == 1
                ? "the past time " + last.time()
                : failures.size() + " past times did not succeed; the last, " + last.time() + ",";
        return Reason.BackfillFailed.fault(subject + " failed: " + last.error());
    }
}
