package dev.highlander.workloads.controller;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.PodNotice;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.internal.Copies;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.cron.rules.ShownRuns;
import dev.highlander.workloads.guard.lease.GuardReports;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.pipeline.cache.KilledPrograms;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.observe.SnapshotReader;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Turn;
import dev.highlander.workloads.pipeline.status.GuardCoverage;
import dev.highlander.workloads.pipeline.status.GuardedStatus;
import dev.highlander.workloads.pipeline.status.StatusCache;
import dev.highlander.workloads.pipeline.status.UnknownStatus;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Reports declared workloads to the console, from memory, on the leader and on standbys. Thread-safe. */
public record WorkloadReports(SnapshotReader snapshots, DesiredStates desired, StatusCache statuses,
        WatchedLeases leases, KilledPrograms kills) {
    /** For a controller: computes the status by running the pipeline without its apply stage. */
    public WorkloadReport computed(WorkloadKey key) {
        Snapshot snapshot = snapshots.readOrBare(key, OptionalLong.empty());
        KindStrategy strategy = KindStrategies.of(key);
        Plan plan = Planner.plan(snapshot, strategy);
        return statuses.report(snapshot, () -> strategy.status(snapshot, plan, Optional.empty()),
                details(snapshot, strategy, plan), status -> withGuard(snapshot, status));
    }

    /** For a reader outside a controller, which knows neither the pauses nor the time zone: shows the status that the leader has stored. */
    public WorkloadReport stored(WorkloadKey key) {
        Snapshot snapshot = snapshots.readOrBare(key, OptionalLong.empty());
        KindStrategy strategy = KindStrategies.of(key);
        Map<String, Object> details = details(snapshot, strategy, Planner.plan(snapshot, strategy));
        WorkloadStatus stored = UnknownStatus.orStored(snapshot.resource(), snapshot.now());
        // These two times depend on the controller's time zone.
        details.remove("successDueTime");
        if (stored.nextScheduleTime().isEmpty()) {
            details.remove("nextScheduleTime");
        } else {
            details.put("nextScheduleTime", stored.nextScheduleTime());
        }
        return statuses.report(snapshot, () -> stored, details, _ -> stored);
    }

    private Map<String, Object> details(Snapshot snapshot, KindStrategy strategy, Plan plan) {
        Map<String, Object> details = new LinkedHashMap<>(strategy.details(snapshot, plan));
        snapshot.rendering().map(rendering -> rendering.spec().template().labels().get(Copies.LABEL))
                .ifPresent(entry -> details.put("copyOf", entry));
        CronStrategy.state(snapshot).map(ShownRuns::activity).filter(activity -> !activity.isEmpty())
                .ifPresent(activity -> details.put("activity", activity));
        String note = note(snapshot, plan);
        if (!note.isEmpty()) {
            details.put("note", note);
        }
        String suspendedBy = desired.suspendedBy(snapshot.key());
        if (!suspendedBy.isEmpty()) {
            details.put("suspendedBy", suspendedBy);
        }
        return details;
    }

    /** What a user should know, although it is no error. */
    private String note(Snapshot snapshot, Plan plan) {
        if (plan.reason() == Reason.Moving || plan.reason() == Reason.Ending || plan.reason() == Reason.Finishing) {
            return plan.message();
        }
        Turn turn = snapshot.observed().turn().get();
        if (turn.waits()) {
            return turn.obstacle();
        }
        if (plan.gone() && snapshot.resource().isEmpty() && snapshot.record().isPresent()) {
            return "it has left the config file, and only its history is kept";
        }
        if (!kills.podOf(snapshot.key()).isEmpty()) {
            return KilledPrograms.NOTE;
        }
        // Only the newest pod counts, because a cron job keeps those of earlier specs.
        return snapshot.observed().pods().stream()
                .max(Comparator.comparing(pod -> requireNonNullElse(pod.getMetadata().getCreationTimestamp(), "")))
                .map(PodNotice.LIMITS_IGNORED::messageOf).orElse("");
    }

    /** A standby has no other status of the guard than the watch's for an entry of the config file, whose status is not stored. */
    private WorkloadStatus withGuard(Snapshot snapshot, WorkloadStatus status) {
        GuardSnapshot watched = leases.read(snapshots.guardTarget(snapshot.key()), snapshot.now());
        GuardStatus guard = status.guard();
        if (guard.equals(GuardStatus.NONE) && snapshot.rendering().flatMap(Rendering::guard).isPresent()) {
            GuardStatus seen = GuardReports.of(watched).status();
            guard = GuardCoverage.of(snapshot, seen.holder()).addTo(seen);
        }
        return new GuardedStatus(snapshot.key().kind(), snapshot.observed().pods(), snapshot.tracked().guard(), status,
                snapshot.now()).withPause(status.with(GuardReports.withVouching(guard, watched)));
    }
}
