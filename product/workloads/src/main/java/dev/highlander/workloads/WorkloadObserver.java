package dev.highlander.workloads;

import dev.highlander.resources.Origin;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks at a workload from all sides, reading only: what is wanted, what is there, what follows from it. Owners and onlookers look alike.
 */
final class WorkloadObserver {
    private final DesiredStates desiredStates;
    private final ProcessPlanner processes;
    private final ObjectPlanner objects;
    private final Predecessors predecessors;
    private final Renderings renderings;
    private final InstantSource clock;
    /** What was last said of each workload; the only memory of transitions for those without a custom resource. */
    private final ConcurrentHashMap<WorkloadKey, WorkloadStatus> latest = new ConcurrentHashMap<>();
    private volatile boolean leading;
    private volatile boolean leaderless;

    WorkloadObserver(DesiredStates desiredStates, ProcessPlanner processes, ObjectPlanner objects,
            Predecessors predecessors, Renderings renderings,
            InstantSource clock) {
        this.desiredStates = desiredStates;
        this.processes = processes;
        this.objects = objects;
        this.predecessors = predecessors;
        this.renderings = renderings;
        this.clock = clock;
    }

    /** Looks with the eyes of an owner of that epoch; {@link Long#MAX_VALUE} for an onlooker, who has nothing to do. */
    Snapshot look(WorkloadKey key, long epoch) {
        Optional<WorkloadResource> resource = desiredStates.resource(key);
        DesiredState desired = desiredStates.of(key);
        Optional<String> clash = desiredStates.clash(key);
        WorkloadStatus previous = previous(key, resource);
        boolean byResource = switch (desired) {
            case DesiredState.Nothing _ -> false;
            case DesiredState.Run(Workload workload) -> workload.origin() instanceof Origin.CustomResource;
            case DesiredState.Flawed _ -> resource.isPresent() && clash.isEmpty();
        };
        String origin = switch (desired) {
            case DesiredState.Nothing _ -> "";
            case DesiredState.Run(Workload workload) -> workload.origin().describe();
            case DesiredState.Flawed flawed -> flawed.origin();
        };
        String owner = byResource ? resource.map(r -> r.getMetadata().getUid()).orElse("") : "";
        Plan plan = key.kind() == WorkloadKind.PROCESS
                ? processes.plan(key, desired, owner, previous, epoch, clock.instant())
                : objects.plan(key, desired, owner, epoch, clock.instant());
        return new Snapshot(key, plan, resource, byResource, clash, origin, previous);
    }

    /** Whether the workloads are to run in another cluster. */
    boolean evacuated() {
        return desiredStates.evacuated();
    }

    /** Remembers what is said of a workload. */
    void remember(WorkloadKey key, WorkloadStatus status) {
        latest.put(key, status);
    }

    /** What a custom resource says of itself whose name the config file has taken. */
    WorkloadStatus clashStatus(WorkloadResource resource, String where) {
        String message = "the config file (" + where
                + ") has a workload of this kind, namespace and name, and that one is followed;"
                + " rename one of the two";
        long generation = resource.getMetadata().getGeneration() == null ? 0 : resource.getMetadata().getGeneration();
        WorkloadStatus before = resource.getStatus() == null ? WorkloadStatus.UNKNOWN : resource.getStatus();
        return Finding.refused("NameClash", message).status(
                Figures.ofProcess("", before.restarts(), before.failuresInRow()), generation, before, clock.instant());
    }

    /** The report of a workload: what its owner says of it, or what an onlooker sees if nobody has said it yet. */
    WorkloadReport report(WorkloadKey key) {
        Snapshot snapshot = look(key, Long.MAX_VALUE);
        Optional<WorkloadStatus> said = Optional.ofNullable(leading ? latest.get(key) : null)
                .or(() -> snapshot.owner().map(WorkloadResource::getStatus));
        WorkloadStatus status = said.orElseGet(() -> {
            WorkloadStatus seen = snapshot.status(clock.instant());
            if (!leading) {
                remember(key, seen);
            }
            return seen;
        });
        Map<String, Object> details = new LinkedHashMap<>(snapshot.plan().details());
        WorkloadStatus shown = leaderless && !leading ? UnknownStatus.of(status, clock.instant()) : status;
        shown.condition(Condition.HEALTHY).filter(_ -> !shown.healthy())
                .ifPresent(condition -> details.put("reason", condition.reason()));
        if (!shown.guard().equals(GuardStatus.NONE)) {
            details.put("holder", shown.guard().holder());
            details.put("epoch", shown.guard().epoch());
            details.put("standbys", shown.guard().standbys());
            details.put("lastFailoverCause", shown.guard().lastFailoverCause());
            details.put("lastFailoverGapMillis", shown.guard().lastFailoverGapMillis());
        }
        if (!shown.guard().outdatedPods().isEmpty()) {
            details.put("outdatedPods", shown.guard().outdatedPods());
            details.put("remedy", shown.guard().remedy());
        }
        return new WorkloadReport(key, snapshot.origin(), shown, details);
    }

    /** While no controller leads, every status is reported as unknown. */
    void leaderless(boolean nobodyLeads) {
        leaderless = nobodyLeads;
    }

    /** From now on what is recorded is said by this controller as the owner, or no longer. */
    void leading(boolean owner) {
        leading = owner;
        latest.clear();
    }

    /** There is nothing of it any more, and nothing is wanted. */
    void forget(WorkloadKey key) {
        latest.remove(key);
        predecessors.gone(key);
        renderings.forget(key);
        desiredStates.forget(key);
    }

    private WorkloadStatus previous(WorkloadKey key, Optional<WorkloadResource> resource) {
        WorkloadStatus said = latest.get(key);
        if (said != null) {
            return said;
        }
        return resource.map(WorkloadResource::getStatus).orElse(WorkloadStatus.UNKNOWN);
    }
}
