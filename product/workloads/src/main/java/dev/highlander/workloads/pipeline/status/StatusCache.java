package dev.highlander.workloads.pipeline.status;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The last status of each workload, which for an entry of the config file is stored nowhere else. Thread-safe. */
public final class StatusCache {
    private final Map<WorkloadKey, WorkloadStatus> latest;
    private volatile boolean leading;
    private volatile boolean leaderless;

    public StatusCache(WorkloadMemory memory) {
        this.latest = memory.newMap();
    }

    /** The last status that this controller knows, else the custom resource's, else what the record has saved. */
    public WorkloadStatus previous(WorkloadKey key, Optional<WorkloadResource> resource,
            Optional<WorkloadRecord> record) {
        WorkloadStatus known = latest.get(key);
        if (known != null) {
            return known;
        }
        return resource.isPresent()
                ? stored(resource.get()).orElse(WorkloadStatus.UNKNOWN)
                : record.map(SavedTransition::read).orElse(WorkloadStatus.UNKNOWN);
    }

    /** Whether this controller writes the statuses from now on. */
    public void leading(boolean leader) {
        leading = leader;
        latest.clear();
    }

    /** While set, a standby reports every status as unknown. */
    public void leaderless(boolean noLeader) {
        leaderless = noLeader;
    }

    /**
     * The report for the console: with the leader's status, or with the one that {@code derive} computes if none is known here.
     *
     * @param guard completes the guard's part with what this controller knows first-hand
     */
    public WorkloadReport report(Snapshot snapshot, Supplier<WorkloadStatus> derive, Map<String, Object> kindDetails,
            UnaryOperator<WorkloadStatus> guard) {
        WorkloadStatus known = Optional.ofNullable(leading ? latest.get(snapshot.key()) : null)
                .or(() -> snapshot.owner().flatMap(StatusCache::stored))
                .orElseGet(() -> leading ? derive.get() : put(snapshot.key(), derive.get()));
        WorkloadStatus status = guard.apply(leaderless && !leading ? UnknownStatus.of(known, snapshot.now()) : known);
        Map<String, Object> details = new LinkedHashMap<>(kindDetails);
        status.condition(Condition.HEALTHY).filter(_ -> !status.healthy())
                .ifPresent(condition -> details.put("reason", condition.reason()));
        // A removed workload has no spec.
        boolean isGuarded = snapshot.rendering().isPresent()
                ? snapshot.rendering().get().guard().isPresent()
                : snapshot.observed().pods().stream().anyMatch(pod -> GuardedPod.isGuarded(pod.getSpec()));
        if (isGuarded || !status.guard().holder().isEmpty()) {
            details.put("guarded", true);
        }
        details.putAll(GuardedStatus.details(status));
        return new WorkloadReport(snapshot.key(), snapshot.desired().origin(), status, details);
    }

    /** The status that a controller has written on a custom resource. */
    public static Optional<WorkloadStatus> stored(WorkloadResource resource) {
        return Optional.ofNullable(resource.getStatus()).filter(status -> !status.conditions().isEmpty());
    }

    WorkloadStatus put(WorkloadKey key, WorkloadStatus status) {
        latest.put(key, status);
        return status;
    }
}
