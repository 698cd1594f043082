package dev.highlander.workloads.cron;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds out why a cron job is unhealthy. */
public final class CronHealth {
    private CronHealth() {}

    /**
     * The most telling fault, if there is any.
     *
     * @param warnings the latest warning event of a Job or pod
     */
    public static Optional<Fault> fault(CronState state, Function<HasMetadata, Optional<Fault>> warnings) {
        return state.unfinished().stream()
                .filter(run -> !run.held() && !run.deleting() && !run.isStopRequested() && !run.hasSucceededPod())
                .flatMap(run -> notRunning(state, run, warnings).stream()).findFirst()
                .or(() -> Optional.of(state.history().lastRun()).filter(last -> !last.error().isEmpty()
                        && state.backlog().failures().stream().noneMatch(failure -> failure.job().equals(last.job())))
                        .map(last -> new Fault("LastRunFailed",
                                "its last run, Job " + last.job() + ", did not succeed: " + last.error())))
                .or(() -> missed(state)).or(() -> failedTimes(state));
    }

    /** Why a finished run failed; empty if it succeeded. */
    static String failure(CronState state, Run run) {
        return run.succeeded() && state.wasInterrupted(run)
                ? "it was interrupted, and backoffLimit allows no further try"
                : run.outcome().message();
    }

    private static Optional<Fault> notRunning(CronState state, Run run,
            Function<HasMetadata, Optional<Fault>> warnings) {
        List<PodFacts> pods = state.podsOf(run);
        if (pods.isEmpty()) {
            return warnings.apply(run.job())
                    .or(() -> Optional.of(new Fault("NoPod", "Job " + run.name() + " has no pod"))
                            .filter(_ -> state.now().isAfter(run.startedAt().plus(CronRules.ON_TIME))));
        }
        if (pods.stream().anyMatch(pod -> pod.running() || pod.exitedWithZero())) {
            return Optional.empty();
        }
        return pods.stream()
                .sorted(Comparator
                        .comparing((PodFacts pod) -> Timestamps.orEpoch(pod.pod().getMetadata().getCreationTimestamp()))
                        .reversed())
                .filter(pod -> !pod.ending() && !(pod.lastError().isEmpty() && GuardedPod.isAtGate(pod.pod())))
                .flatMap(pod -> pod.lastError().isEmpty()
                        ? warnings.apply(pod.pod()).stream()
                        : Stream.of(new Fault("RunFailing", "Job " + run.name() + ": " + pod.lastError())))
                .findFirst();
    }

    private static Optional<Fault> failedTimes(CronState state) {
        List<Backlog.Failure> failures = state.backlog().failures();
        return failures.reversed().stream().findFirst().map(last -> Reason.BackfillFailed.fault(
                (failures.size() == 1 ? "the past time " : failures.size() + " past times did not succeed; the last, ")
                        + last.time() + (failures.size() == 1 ? "" : ",") + " failed: " + last.error()));
    }

    private static Optional<Fault> missed(CronState state) {
        // With Replace, the old run may use its whole grace period.
        long grace = requireNonNullElse(
                PodTemplates.of(state.cron()).orElseThrow().getSpec().getTerminationGracePeriodSeconds(), 0L);
        Duration tolerance = CronRules.ON_TIME.plusSeconds(state.policy() == ConcurrencyPolicy.Replace ? grace : 0);
        return state.nextCatchUp().or(() -> state.due().stream().findFirst())
                .filter(time -> state.now().isAfter(state.startOf(time).plus(tolerance)))
                .map(time -> "the run of " + time + " has not started"
                        + (state.busy() ? ": an earlier run has not ended" : ""))
                .or(() -> Optional.of(state.history().schedule().missed()).filter(time -> !time.isEmpty())
                        .map(time -> "missed the scheduled time " + time))
                .map(message -> new Fault("MissedSchedule", message));
    }
}
