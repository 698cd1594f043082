package dev.highlander.workloads.base.reasons;

import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How a workload stands, found out by the rules of its kind.
 *
 * @param reason why, in one word for programs
 * @param message why, for people; may be empty
 * @param active whether it runs
 * @param ready whether what runs is ready
 * @param healthy whether it is as wanted
 * @param error what last went wrong; empty if nothing did
 * @param since since when it is as it is, as RFC 3339, if the cluster knows; used by who sees it for the first time
 */
public record Finding(Phase phase, String reason, String message, boolean active, boolean ready, boolean healthy,
        String error, Optional<String> since) {
    /** Problems of past, waiting and stalled runs. They must not fail the rollout of the spec that fixes them. */
    private static final Set<String> PAST_RUNS = Set.of("BackfillFailed", "LastRunFailed", "MissedSchedule",
            "NodeLost", "RunOverdue", "WaitingForGroup");
    /** Faults that no retry fixes. */
    private static final Set<String> LASTING = Set.of("StorageClassDiffers", "VolumeResizeFailed",
            "ConfigMapUnreadable");

    /** A workload that cannot be run as it is written, or not here. */
    public static Finding refused(String reason, String message) {
        return new Finding(Phase.Refused, reason, message, false, false, false, message, Optional.empty());
    }

    /** The same, unhealthy for this cause. */
    public Finding with(Fault fault) {
        return new Finding(phase, fault.reason(), fault.message(), active, ready, false, fault.message(), since);
    }

    /**
     * The status for this finding.
     *
     * @param generation the generation of the custom resource; 0 if there is none
     * @param previous what was said before, for the times of transition
     * @param now the time of day
     */
    public WorkloadStatus status(Figures figures, long generation, WorkloadStatus previous, Instant now) {
        String time = since.filter(_ -> healthy && previous.lastTransitionTime().isEmpty())
                .orElseGet(() -> now.truncatedTo(ChronoUnit.SECONDS).toString());
        boolean same = !previous.lastTransitionTime().isEmpty() && previous.active() == active
                && previous.healthy() == healthy;
        boolean refused = phase == Phase.Refused;
        String why = message.isEmpty() && !healthy ? error : message;
        boolean rolledOut = healthy || PAST_RUNS.contains(reason);
        boolean stalled = !rolledOut
                && (refused || phase == Phase.Failed || phase == Phase.Stalled || LASTING.contains(reason)
                        || (phase == Phase.Scheduled && reason.equals("FailedCreate")));
        String rollout = rolledOut ? phase.name() : reason;
        List<Condition> conditions = List.of(
                condition(Condition.ACCEPTED, !refused, refused ? reason : "Accepted", refused ? message : "",
                        generation, previous, time),
                condition(Condition.ACTIVE, active,
                        !active ? reason : phase == Phase.Scheduled ? phase.name() : Phase.Running.name(),
                        active ? "" : why, generation, previous, time),
                condition(Condition.HEALTHY, healthy,
                        healthy ? phase.name() : active && !ready ? "NotReady" : reason, healthy ? "" : why, generation,
                        previous, time),
                condition(Condition.READY, rolledOut, rollout, rolledOut ? "" : why, generation, previous, time),
                condition(Condition.RECONCILING, !rolledOut && !stalled, rollout, rolledOut || stalled ? "" : why,
                        generation, previous, time),
                condition(Condition.STALLED, stalled, rollout, stalled ? why : "", generation, previous, time));
        return new WorkloadStatus(active, healthy, phase, generation, conditions, error,
                same ? previous.lastTransitionTime() : time, figures.podName(), figures.restarts(), figures.failures(),
                figures.replicas(), figures.readyReplicas(), figures.selector(), figures.activeJobs(),
                figures.lastScheduleTime());
    }

    private static Condition condition(String type, boolean fact, String reason, String message, long generation,
            WorkloadStatus previous, String time) {
        return Condition.of(type, fact, reason, message, generation, previous.conditions(), time);
    }
}
