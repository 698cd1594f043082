package dev.highlander.workloads.pipeline.observe;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Origin;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.FirstSchedule;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.cache.PendingWrites;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.desired.Predecessors;
import dev.highlander.workloads.pipeline.desired.RenderCache;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Tracker;
import dev.highlander.workloads.pipeline.plan.Turn;
import dev.highlander.workloads.pipeline.provision.ImageConfigs;
import dev.highlander.workloads.pipeline.status.StatusCache;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Takes snapshots from memory, without a request to the API server. Used by the leader and by standbys. Thread-safe. */
public final class SnapshotReader {
    private final RenderIdentity identity;
    private final InformerCache cache;
    private final PendingWrites pending;
    private final DesiredStates desiredStates;
    private final Overrides overrides;
    private final RenderCache renderings;
    private final Predecessors predecessors;
    private final CopyTurns turns;
    private final RecordStore records;
    private final Tracker tracker;
    private final GuardCache guards;
    private final StatusCache statuses;
    private final InstantSource clock;

    public SnapshotReader(RenderIdentity identity, InformerCache cache, PendingWrites pending,
            DesiredStates desiredStates, Overrides overrides, RenderCache renderings, Predecessors predecessors,
            CopyTurns turns, RecordStore records, Tracker tracker, GuardCache guards, StatusCache statuses,
            InstantSource clock) {
        this.identity = identity;
        this.cache = cache;
        this.pending = pending;
        this.desiredStates = desiredStates;
        this.overrides = overrides;
        this.renderings = renderings;
        this.predecessors = predecessors;
        this.turns = turns;
        this.records = records;
        this.tracker = tracker;
        this.guards = guards;
        this.statuses = statuses;
        this.clock = clock;
    }

    /** The snapshot for the leader with that epoch, or for a standby. */
    public Snapshot read(WorkloadKey key, OptionalLong epoch) {
        Scope scope = scope(key, epoch);
        Optional<WorkloadResource> resource = desiredStates.resource(key);
        DesiredState desired = desiredStates.of(key);
        Optional<Rendering> rendering = desired.valid().map(renderings::of)
                .map(rendered -> ImageConfigs.complete(records, rendered));
        Instant now = clock.instant();

        List<HasMetadata> objects = pending.overlay(key, HasMetadata.class, () -> objects(key, rendering));
        List<Pod> pods = cache.podsOf(key);
        List<Job> jobs = cache.jobsOf(key);
        boolean exists = objects.stream()
                .anyMatch(object -> !(object instanceof Service || object instanceof Pod) && scope.owns(object));
        Snapshot.Observed observed = new Snapshot.Observed(objects, pods, jobs,
                cache.warnings()::startFailure, cache.warnings()::lastError,
                () -> epoch.isPresent()
                        ? predecessors.of(desired.valid().orElseThrow(), exists)
                        : predecessors.inCache(desired.valid().orElseThrow(), exists),
                () -> rendering.map(turns::of).orElse(Turn.NONE));

        GuardReport guard = guard(key);
        Optional<WorkloadRecord> record = records.record(key);
        WorkloadStatus previous = statuses.previous(key, resource, record);
        RunHistory history = records.observe(scope, record, rendering, desired.valid().map(renderings::workOf), objects,
                guard,
                spec -> firstSchedule(key, spec, desired, resource, previous),
                now);
        if (key.kind() == WorkloadKind.CRON_JOB && !exists && hasNameClash(previous)) {
            // The CronJob that has its name may be the one that it replaces, so the times until now are not due.
            history = history.with(RunHistory.Schedule.EMPTY);
        }
        return new Snapshot(scope, desired, rendering, resource, desiredStates.clash(key), observed,
                tracker.observe(scope, desired, objects, rendering.map(Rendering::fingerprint).orElse(""),
                        guard),
                record,
                history,
                Optional.empty(), previous, now, desiredStates.defaultZone());
    }

    /** The same for reporting an error: if the snapshot cannot be taken, one without objects whose desired state names that failure. */
    public Snapshot readOrBare(WorkloadKey key, OptionalLong epoch) {
        try {
            return read(key, epoch);
        } catch (RuntimeException e) {
            Optional<WorkloadResource> resource = desiredStates.resource(key);
            return new Snapshot(scope(key, epoch),
                    new DesiredState.Invalid("", Reason.ReconcileError, "cannot be reconciled: " + e), Optional.empty(),
                    resource,
                    desiredStates.clash(key),
                    new Snapshot.Observed(List.of(), List.of(), List.of(), _ -> Optional.empty(), _ -> "",
                            () -> "", () -> Turn.NONE),
                    new Snapshot.Tracked(Map.of(), Duration.ZERO, Map.of(), guard(key), true),
                    Optional.empty(), RunHistory.EMPTY, Optional.empty(),
                    statuses.previous(key, resource, Optional.empty()), clock.instant(), desiredStates.defaultZone());
        }
    }

    /** The workload as the guard sees it. */
    public GuardTarget guardTarget(WorkloadKey key) {
        Scope scope = scope(key, OptionalLong.empty());
        return new GuardTarget(key, cache.podsOf(key).stream().filter(scope::ownsByLabel).toList(), Optional.empty(),
                overrides.pause(key), () -> desiredStates.of(key).valid().map(renderings::of)
                        .filter(rendering -> GuardTarget.namesNode(rendering.plain().getFirst().object())).isPresent(),
                cache.objectsOf(key).filter(StatefulSet.class::isInstance).map(StatefulSet.class::cast).findFirst());
    }

    private static boolean hasNameClash(WorkloadStatus status) {
        return status.conditions().stream().anyMatch(condition -> condition.reason().equals(Reason.NameClash.name()));
    }

    /** Counts from when a cron job was declared as it is, unless it has run or was edited after its first reconciliation. */
    private Optional<FirstSchedule> firstSchedule(WorkloadKey key, CronJobSpec spec, DesiredState desired,
            Optional<WorkloadResource> resource, WorkloadStatus previous) {
        if (!previous.lastScheduleTime().isEmpty()) {
            return Optional.empty();
        }
        if (!(desired.valid().orElseThrow().origin() instanceof Origin.CustomResource)) {
            return desiredStates.firstSchedule(key, spec);
        }
        ObjectMeta metadata = resource.map(HasMetadata::getMetadata).orElse(null);
        if (metadata == null || (previous.observedGeneration() != 0 && !Objects.equals(metadata.getGeneration(), 1L))) {
            return Optional.empty();
        }
        return Timestamps.parse(metadata.getCreationTimestamp())
                .map(created -> FirstSchedule.of(spec, created, created, desiredStates.defaultZone()));
    }

    public Scope scope(WorkloadKey key, OptionalLong epoch) {
        return new Scope(key, identity.tenant(), identity.controllerId(), epoch);
    }

    private GuardReport guard(WorkloadKey key) {
        return guards.of(key).under(overrides.pause(key));
    }

    private List<HasMetadata> objects(WorkloadKey key, Optional<Rendering> rendering) {
        if (key.kind() == WorkloadKind.PROCESS) {
            List<String> names = Marks.podNames(key);
            return Stream.<HasMetadata>concat(cache.pod(key).stream(),
                    cache.podsOf(key).stream().filter(pod -> names.indexOf(pod.getMetadata().getName()) > 0)).toList();
        }
        Stream<HasMetadata> clashing = rendering.stream().flatMap(it -> it.names().stream())
                .flatMap(name -> cache.object(name).stream())
                .filter(object -> !new MarkedObject(object).workload().equals(Optional.of(key)));
        return Stream.concat(cache.objectsOf(key), clashing).toList();
    }
}
