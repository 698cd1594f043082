package dev.highlander.workloads.internal.status;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.WorkloadReport;
import dev.highlander.workloads.internal.cache.WorkloadMemory;
import dev.highlander.workloads.internal.desired.Rendering;
import dev.highlander.workloads.internal.guard.GuardCoverage;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The last status of each workload, which for an entry of the config file is stored nowhere else. Thread-safe. */
public final class StatusCache {
    private final Map<WorkloadKey, WorkloadStatus> latest;
    private volatile boolean leading;
    private volatile boolean leaderless;

    public StatusCache(WorkloadMemory memory) {
        this.latest = memory.newMap();
    }

    public WorkloadStatus previous(WorkloadKey key, Optional<WorkloadResource> resource) {
        return Optional.ofNullable(latest.get(key)).or(() -> resource.flatMap(StatusCache::stored))
                .orElse(WorkloadStatus.UNKNOWN);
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
     * @param watched stands in for a guard's status that is not known here
     */
    public WorkloadReport report(Snapshot snapshot, Supplier<WorkloadStatus> derive, Map<String, Object> kindDetails,
            Supplier<GuardStatus> watched) {
        WorkloadStatus known = Optional.ofNullable(leading ? latest.get(snapshot.key()) : null)
                .or(() -> snapshot.owner().flatMap(StatusCache::stored))
                .orElseGet(() -> leading ? derive.get() : put(snapshot.key(), derive.get()));
        WorkloadStatus status = leaderless && !leading ? UnknownStatus.of(known, snapshot.now()) : known;
        Map<String, Object> details = new LinkedHashMap<>(kindDetails);
        status.condition(Condition.HEALTHY).filter(_ -> !status.healthy())
                .ifPresent(condition -> details.put("reason", condition.reason()));
        boolean guarded = snapshot.rendering().flatMap(Rendering::guard).isPresent();
        GuardStatus guard = guarded && status.guard().equals(GuardStatus.NONE) ? watched.get() : status.guard();
        if (guarded || !guard.holder().isEmpty()) {
            details.put("guarded", true);
        }
        if (!guard.equals(GuardStatus.NONE)) {
            details.put("holder", guard.holder());
            details.put("epoch", guard.epoch());
            details.put("standbys", guard.standbys());
            details.put("lastFailoverTime", guard.lastFailoverTime());
            details.put("lastFailoverCause", guard.lastFailoverCause());
            details.put("lastFailoverGapMillis", guard.lastFailoverGapMillis());
        }
        if (!guard.protection().isEmpty()) {
            details.put("protection", guard.protection());
            details.put("protectionMessage", guard.protectionMessage());
            details.put("witnesses", guard.witnesses());
        }
        if (!guard.outdatedPods().isEmpty()) {
            details.put("outdatedPods", guard.outdatedPods());
            details.put("remedy", guard.remedy());
        }
        details.putAll(GuardCoverage.details(guard));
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
