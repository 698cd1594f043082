package dev.highlander.workloads.pipeline.status;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.StatusPatch;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.pipeline.apply.MetricsRecorder;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Publishes statuses. It writes a custom resource only if its status has changed, and warns once of each new problem. */
public record StatusWriter(LeaderApi leader, InformerCache cache, StatusCache statuses, MetricsRecorder metrics,
        WorkloadListener listener) {
    private static final Map<Phase, String> ALARMS = Map.of(Phase.Failed, "restart-limit", Phase.Stalled,
            "readiness-timeout", Phase.Refused, "refused");
    private static final Set<Cause> TRANSIENT = Set.of(Reason.Adopting, Reason.Creating, Reason.Restarting,
            Reason.NotReady, Reason.WaitingForGroup, Reason.WaitingForLease, Reason.Restoring);

    public void write(Snapshot snapshot, WorkloadStatus derived) {
        write(snapshot, derived, Optional.empty());
    }

    /** The same with a further warning about its guard. */
    public void write(Snapshot snapshot, WorkloadStatus derived, Optional<String> warning) {
        WorkloadStatus before = snapshot.previous();
        GuardReport guard = snapshot.tracked().guard();
        GuardCoverage coverage = GuardCoverage.of(snapshot, guard.status().holder()).withWarning(warning);
        WorkloadStatus status = statuses.put(snapshot.key(),
                new GuardedStatus(snapshot.key().kind(), snapshot.observed().pods(), guard, before, snapshot.now())
                        .addTo(derived, coverage));
        List<String> warnings = coverage.warningsSince(before.guard());
        if (!warnings.isEmpty()) {
            leader.events().warning(snapshot.subject(), Reason.GuardLimited, String.join(". ", warnings));
        }
        if (status.active()) {
            metrics.active(snapshot.key());
        }
        String alarm = ALARMS.get(status.phase());
        if (alarm == null) {
            problem(status).filter(now -> problem(before).filter(then -> then.reason().equals(now.reason())).isEmpty())
                    .ifPresent(condition -> leader.events().warning(snapshot.subject(), Cause.named(condition.reason()),
                            status.lastError()));
        } else if (status.phase() != before.phase()) {
            listener.broke(snapshot.key(), alarm);
            status.condition(status.phase() == Phase.Refused ? Condition.ACCEPTED : Condition.HEALTHY)
                    .ifPresent(condition -> leader.events().warning(snapshot.subject(), Cause.named(condition.reason()),
                            status.phase() == Phase.Failed ? status.lastError() : condition.message()));
        }
        snapshot.resource().filter(_ -> snapshot.shadowedBy().isEmpty()).ifPresent(resource -> store(resource, status));
    }

    /** Writes the status of a workload of which nothing runs here. */
    public void writeInactive(Snapshot snapshot, Phase phase, Reason reason, String message) {
        write(snapshot, new Finding(phase, reason.name(), message, false, false, false, "", Optional.empty())
                .status(Figures.ofProcess("", snapshot.previous().restarts(), 0), snapshot.generation(),
                        snapshot.previous(), snapshot.now()));
    }

    /** Tells a custom resource that an entry of the config file is in force instead. Returns the resource as it is now. */
    public WorkloadResource writeShadowed(WorkloadResource resource, String position, Instant now) {
        WorkloadStatus before = StatusCache.stored(resource).orElse(WorkloadStatus.UNKNOWN);
        WorkloadStatus status = Finding.refused(Reason.NameClash.name(),
                "the config file (" + position
                        + ") has a workload of this kind, namespace and name, which takes precedence; rename one of the two")
                .status(Figures.ofProcess("", before.restarts(), before.failuresInRow()),
                        requireNonNullElse(resource.getMetadata().getGeneration(), 0L), before, now);
        if (!status.equals(before)) {
            leader.events().events().warning(resource, Reason.NameClash.name(), status.lastError());
        }
        return store(resource, status);
    }

    private WorkloadResource store(WorkloadResource resource, WorkloadStatus status) {
        if (status.equals(resource.getStatus())) {
            return resource;
        }
        WorkloadResource response = leader.api().patchStatus(resource, StatusPatch.of(status));
        cache.written(response);
        return response;
    }

    /** The Healthy condition of a workload that has a problem, as opposed to one that is starting or stopping. */
    private static Optional<Condition> problem(WorkloadStatus status) {
        return status.condition(Condition.HEALTHY)
                .filter(condition -> !status.healthy() && !status.lastError().isEmpty()
                        && status.phase() != Phase.Stopping
                        && status.phase() != Phase.Replacing && !TRANSIENT.contains(Cause.named(condition.reason()))
                        && (status.phase() != Phase.Pending || status.failuresInRow() == 0));
    }
}
