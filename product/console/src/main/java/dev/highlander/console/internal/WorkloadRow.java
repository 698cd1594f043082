package dev.highlander.console.internal;

import dev.highlander.console.model.WorkloadStatusView;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;

/**
 * A workload with what the overview counts, filters and sorts it by.
 *
 * @param changedHands whether its lease has gone to another holder within the last hour, for whatever cause
 */
public record WorkloadRow(WorkloadStatusView workload, boolean changedHands) {
    private static final Duration RECENT = Duration.ofHours(1);
    private static final Duration USUAL_START = Duration.ofSeconds(30);
    private static final Set<String> FAILED_PHASES = Set.of("Failed", "Refused", "Stalled");

    public static WorkloadRow of(WorkloadStatusView workload, Instant now) {
        return new WorkloadRow(workload, workload.guard().flatMap(guard -> guard.lastFailover().at())
                .filter(at -> at.isAfter(now.minus(RECENT))).isPresent());
    }

    public boolean healthy() {
        return workload.healthy();
    }

    public boolean suspended() {
        return workload.phase().equals("Suspended");
    }

    /** A suspended workload is in its desired state too, but the overview counts it apart. */
    public boolean healthyAndWanted() {
        return healthy() && !suspended();
    }

    /** Whether it is a process that is not healthy yet, but has only just begun to start, and without an error. */
    public boolean starting(Instant now) {
        return workload.kind() == WorkloadStatusView.Kind.PROCESS && !healthy() && workload.lastError().isEmpty()
                && Set.of("Pending", "Replacing").contains(workload.phase())
                && workload.lastTransition().filter(now.minus(USUAL_START)::isBefore).isPresent();
    }

    /** Whether it will not recover without an operator, or is a cron job whose last run has failed. */
    public boolean failed() {
        return FAILED_PHASES.contains(workload.phase())
                || (!healthy() && Boolean.TRUE.equals(workload.details().get("lastRunFailed")));
    }

    public boolean guarded() {
        return workload.guard().isPresent();
    }

    public boolean atRisk() {
        return workload.atRisk();
    }

    public boolean hasStandby() {
        return workload.guard().filter(guard -> guard.standbys() > 0).isPresent();
    }

    public boolean injected() {
        return workload.details().get("injected") instanceof Map;
    }

    /** Whether it had an unplanned change of holder within the last hour. */
    public boolean failedOver() {
        return changedHands && workload.guard().filter(guard -> !guard.lastFailover().planned()).isPresent();
    }

    /** The sort key for the state; the most urgent is lowest. */
    public int urgency() {
        if (failed()) {
            return 0;
        }
        if (!healthy()) {
            return 1;
        }
        if (atRisk()) {
            return 2;
        }
        return failedOver() ? 3 : 4;
    }
}
