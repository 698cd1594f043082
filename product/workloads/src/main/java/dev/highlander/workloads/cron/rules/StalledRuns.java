package dev.highlander.workloads.cron.rules;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.Interruptions;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of {@link CronHealth} for runs that look active but may never end. It only reports them. */
final class StalledRuns {
    private static final int LONGEST_SUCCESS_FACTOR = 3;
    private static final Duration LONG_RUN = Duration.ofHours(1);
    /** How long after a pod's grace period a working node has confirmed its end. */
    private static final Duration STOP_CONFIRMATION = Duration.ofMinutes(1);

    /** How long after its binding a working node has reported a pod's containers. */
    private static final Duration FIRST_REPORT = Duration.ofSeconds(30);

    private StalledRuns() {}

    /** Also covers a pod whose Job has timed out or was deleted, because it still blocks the next run. */
    static @Nullable Fault onLostNode(CronState state) {
        for (Pod pod : state.pods()) {
            if (isOnLostNode(pod, state.now())) {
                return Reason.NodeLost.fault(
                        describe(state, pod) + " is on " + DisplayNames.machine(pod) + " " + pod.getSpec().getNodeName()
                                + ", which does not respond, so it may still be running; " + remedy(pod));
            }
            if (isUnreported(pod, state.now())) {
                return Reason.NodeLost.fault(describe(state, pod) + " waits for " + DisplayNames.machine(pod) + " "
                        + pod.getSpec().getNodeName() + ", which does not respond; " + remedy(pod));
            }
        }
        return null;
    }

    private static String remedy(Pod lost) {
        if (HostProgram.isIn(lost.getSpec())) {
            return "if that server is off for good, run `highlander servers remove " + lost.getSpec().getNodeName()
                    + "`";
        }
        return "if the node is off, run `kubectl delete pod " + lost.getMetadata().getName() + " -n "
                + lost.getMetadata().getNamespace() + " --force`";
    }

    /** The message stays the same while the run lasts, so that it causes no further writes of the status. */
    static @Nullable Fault overdue(CronState state, Run run, Supplier<Optional<Duration>> longestSuccess) {
        if (run.held() || run.deleting() || run.isStopRequested() || run.hasSucceededPod() || hasDeadline(run)
                || run.outcome().awaitsReplacement()) {
            return null;
        }
        Duration lasted = Duration.between(state.deadline(run.startedAt(), Duration.ZERO), state.now());
        boolean twoTimesPassed = haveTwoTimesPassed(state, run);
        // A dispatcher of every minute has a long run for each nightly task, which holds up no other.
        if (lasted.compareTo(LONG_RUN) < 0 && (!twoTimesPassed || hasLaterSuccess(state, run))) {
            return null;
        }
        Duration longest = longestSuccess.get().orElse(null);
        String evidence;
        if (longest == null && twoTimesPassed) {
            evidence = "two further scheduled times have passed";
        } else if (longest != null && lasted.compareTo(longest.multipliedBy(LONGEST_SUCCESS_FACTOR)) >= 0) {
            evidence = "the longest successful run took "
                    + Spans.format(Duration.ofSeconds(Math.max(1, longest.toSeconds())));
        } else {
            return null;
        }
        return Reason.RunOverdue.fault("run " + run.runName() + " is overdue: it has been running since "
                + run.startedAt().truncatedTo(ChronoUnit.SECONDS) + ", and " + evidence + "; if it hangs, run"
                + " `highlander stop " + state.cron().getMetadata().getName() + "`, and set activeDeadlineSeconds");
    }

    /** Judged by the pod alone, which needs no right to read nodes. */
    private static boolean isOnLostNode(Pod pod, Instant now) {
        if (new PodFacts(pod).ended() || pod.getSpec().getNodeName() == null) {
            return false;
        }
        Instant endOfGrace = Timestamps.parse(pod.getMetadata().getDeletionTimestamp()).orElse(now);
        return now.isAfter(endOfGrace.plus(STOP_CONFIRMATION)) || Interruptions.isOnSilentNode(pod);
    }

    /** A pod can be bound to a node that is dead, but not yet missed. It is never ready, so nothing marks it later. */
    private static boolean isUnreported(Pod pod, Instant now) {
        if (pod.getSpec().getNodeName() == null || pod.getStatus() == null
                || !new PodFacts(pod).phase().equals("Pending") || !pod.getStatus().getContainerStatuses().isEmpty()) {
            return false;
        }
        String boundAt = pod.getMetadata().getCreationTimestamp();
        for (PodCondition condition : pod.getStatus().getConditions()) {
            if ("PodScheduled".equals(condition.getType())) {
                boundAt = condition.getLastTransitionTime();
            }
        }
        return now.isAfter(Timestamps.parse(boundAt).orElse(now).plus(FIRST_REPORT));
    }

    private static String describe(CronState state, Pod pod) {
        for (Run run : state.runs()) {
            if (pod.hasOwnerReferenceFor(run.uid())) {
                return "run " + run.runName();
            }
        }
        return HostProgram.isIn(pod.getSpec()) ? "a deleted run" : "the pod of a deleted run";
    }

    private static boolean hasLaterSuccess(CronState state, Run run) {
        RunHistory.LastRun last = state.history().lastRun();
        return last.error().isEmpty() && Timestamps.orEpoch(last.time()).isAfter(run.startedAt());
    }

    private static boolean hasDeadline(Run run) {
        JobSpec job = run.job().getSpec();
        return job.getActiveDeadlineSeconds() != null || job.getTemplate().getSpec().getActiveDeadlineSeconds() != null;
    }

    private static boolean haveTwoTimesPassed(CronState state, Run run) {
        if (state.suspended()) {
            return false;
        }
        WallClockSchedule schedule = state.parse(state.wantedSchedule());
        Optional<Instant> second = schedule.next(run.startedAt().minus(state.delay())).flatMap(schedule::next);
        return second.isPresent() && state.isLate(second.get(), Duration.ZERO);
    }
}
