package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.Origin;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.pipeline.cache.WarningEvents;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.Predecessors;
import dev.highlander.workloads.pipeline.desired.Rendering;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Everything that the plan and the status of one workload depend on.
 *
 * @param rendering present if {@code desired} is
 * @param resource the tenant's custom resource of the key, even if the config file shadows it or it is being deleted
 * @param shadowedBy the position of the config file entry that is in force instead of {@code resource}
 * @param record the workload's record
 * @param history what that record should hold by now
 * @param configDigest of the ConfigMaps whose change restarts the workload; empty if there are none, or they are unknown
 * @param previous the last status
 * @param defaultZone the time zone of a schedule that names none
 */
public record Snapshot(Scope scope, DesiredState desired, Optional<Rendering> rendering,
        Optional<WorkloadResource> resource,
        Optional<String> shadowedBy, Observed observed, Tracked tracked, Optional<WorkloadRecord> record,
        RunHistory history,
        Optional<String> configDigest, WorkloadStatus previous, Instant now, ZoneId defaultZone) {
    /**
     * What the informer cache shows.
     *
     * @param objects what the controller manages itself, and anything of another workload's that has a desired name: the pods of a
     *            process, or a Deployment, StatefulSet, CronJob and Service
     * @param warning the latest event that says why an object has no pod, or why a pod does not start
     * @param podError see {@link WarningEvents#lastError}
     * @param predecessor what must be gone before the workload starts pods, or an empty text; see {@link Predecessors}
     * @param turn whether a copy has to keep its old pod; see {@link TurnRules}
     */
    public record Observed(List<HasMetadata> objects, List<Pod> pods, List<Job> jobs,
            Function<HasMetadata, Optional<Fault>> warning, Function<Pod, String> podError,
            Supplier<String> predecessor, Supplier<Turn> turn) {}

    /**
     * What the controller remembers between reconciliations.
     *
     * @param pods by name, the pods of a process that were seen
     * @param notReadyFor how long the present spec has been without all its replicas ready
     * @param writtenVersions by uid, the {@link Tracker#version} that resulted from our last write
     * @param guard what the guard's Leases say, and whether the workload is paused
     * @param wasDesired whether this controller has seen the workload declared
     */
    public record Tracked(Map<String, PodTimers> pods, Duration notReadyFor, Map<String, String> writtenVersions,
            GuardReport guard, boolean wasDesired) {}

    /**
     * A pod of a process. Each duration is zero unless the pod is in that state.
     *
     * @param next the counters for the pod that replaces it
     */
    public record PodTimers(Counters next, Duration finishedFor, Duration terminatingFor) {
        /** The counters of the pod after one that was evicted or has vanished. */
        public static Counters afterInterruption(Pod pod) {
            Counters before = Counters.of(pod);
            return new PodFacts(pod).wasShutDownWithServer()
                    ? before
                    : new Counters(before.restarts() + 1, before.failures());
        }
    }

    public WorkloadKey key() {
        return scope.key();
    }

    /** The custom resource that owns the workload's objects; empty for an entry of the config file. */
    public Optional<WorkloadResource> owner() {
        return resource.filter(_ -> switch (desired) {
            case DesiredState.Absent _ -> false;
            case DesiredState.Present(Workload workload) -> workload.origin() instanceof Origin.CustomResource;
            case DesiredState.Invalid _ -> shadowedBy.isEmpty();
        });
    }

    /** The uid of the {@link #owner}, or an empty text. */
    public String ownerUid() {
        return owner().map(owner -> owner.getMetadata().getUid()).orElse("");
    }

    /** The generation of the custom resource that the status describes, or 0. */
    public long generation() {
        return resource.filter(_ -> shadowedBy.isEmpty()).map(own -> own.getMetadata().getGeneration()).orElse(0L);
    }

    /** The workload's own Deployment, StatefulSet or CronJob, or the pod of a process that holds its lease or comes first. */
    public Optional<HasMetadata> main() {
        return observed.objects.stream().filter(object -> !(object instanceof Service) && scope.owns(object))
                .min(Comparator
                        .comparing(object -> !object.getMetadata().getName().equals(tracked.guard.status().holder())));
    }

    /** Why nothing of the workload may start; empty unless it has a {@link Refusal}. */
    public String refusal() {
        return desired instanceof DesiredState.Present(Workload workload) ? Refusal.of(workload) : "";
    }

    /** Whether an operator has asked that nothing be moved or replaced. */
    public boolean paused() {
        return tracked.guard.pause().isPresent();
    }

    /** Where its events go: to its custom resource, or else to its main object. */
    public EventSubject subject() {
        return new EventSubject(key(), owner().map(HasMetadata.class::cast), main());
    }

    /** Where the events about one of its objects go: to its custom resource, or else to that object. */
    public EventSubject subject(HasMetadata object) {
        return new EventSubject(key(), owner().map(HasMetadata.class::cast), Optional.of(object));
    }

    /** The leader's epoch; 0 on a standby. */
    public long epoch() {
        return scope.epoch().orElse(0);
    }

    public Snapshot with(WorkloadResource updated) {
        return new Snapshot(scope, desired, rendering, Optional.of(updated), shadowedBy, observed, tracked, record,
                history,
                configDigest, previous, now, defaultZone);
    }

    public Snapshot withConfigDigest(Optional<String> digest) {
        return new Snapshot(scope, desired, rendering, resource, shadowedBy, observed, tracked, record, history, digest,
                previous, now, defaultZone);
    }
}
