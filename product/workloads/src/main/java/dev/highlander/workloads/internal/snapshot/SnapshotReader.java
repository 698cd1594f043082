package dev.highlander.workloads.internal.snapshot;

import dev.highlander.resources.Origin;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.internal.ControllerContext;
import dev.highlander.workloads.internal.cache.InformerCache;
import dev.highlander.workloads.internal.desired.DesiredState;
import dev.highlander.workloads.internal.desired.Rendering;
import dev.highlander.workloads.internal.guard.GuardState;
import dev.highlander.workloads.internal.guard.ImageConfigs;
import dev.highlander.workloads.internal.guard.SidecarImages;
import dev.highlander.workloads.internal.process.ProcessStrategy;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Takes snapshots from memory, without a request to the API server. Used by the leader and by standbys. Thread-safe. */
public final class SnapshotReader {
    private final ControllerContext context;
    private final InformerCache cache;

    public SnapshotReader(ControllerContext context) {
        this.context = context;
        this.cache = context.cache;
    }

    /** The snapshot for the leader with that epoch, or for a standby. */
    public Snapshot read(WorkloadKey key, OptionalLong epoch) {
        Scope scope = scope(key, epoch);
        Optional<WorkloadResource> resource = context.desired.resource(key);
        DesiredState desired = context.desired.of(key);
        Optional<Rendering> wanted = desired.valid().map(context.renderings::of)
                .map(bare -> SidecarImages.complete(context, ImageConfigs.complete(context, bare)));
        Instant now = context.clock.instant();

        List<HasMetadata> objects = context.pending.overlay(key, HasMetadata.class, () -> objects(key, wanted));
        Optional<Rendering> rendering = wanted.map(it -> it.over(objects.stream().filter(scope::owns).toList()));
        List<Pod> pods = cache.podsOf(key);
        List<Job> jobs = cache.jobsOf(key);
        boolean exists = objects.stream()
                .anyMatch(object -> !(object instanceof Service || object instanceof Pod) && scope.owns(object));
        Snapshot.Observed observed = new Snapshot.Observed(objects, pods, jobs, cache.interrupted(jobs, pods),
                cache.warnings()::startFailure, cache.warnings()::lastError,
                () -> context.predecessors.of(desired.valid().orElseThrow(), exists));

        GuardState guard = context.guards.of(key);
        WorkloadStatus previous = context.statuses.previous(key, resource);
        Optional<WorkloadRecord> record = context.records.record(key);
        return new Snapshot(scope, desired, rendering, resource, context.desired.clash(key), observed,
                context.tracker.observe(scope, desired, objects, rendering.map(Rendering::fingerprint).orElse(""),
                        guard),
                record,
                context.records.observe(scope, record, rendering, objects, guard,
                        declaredAt(key, desired, resource, previous),
                        now),
                Optional.empty(), previous, now);
    }

    /** The same for reporting an error: if the snapshot cannot be taken, one without objects whose desired state names that failure. */
    public Snapshot readOrBare(WorkloadKey key, OptionalLong epoch) {
        try {
            return read(key, epoch);
        } catch (RuntimeException e) {
            Optional<WorkloadResource> resource = context.desired.resource(key);
            return new Snapshot(scope(key, epoch),
                    new DesiredState.Invalid("", "ReconcileError", "cannot be reconciled: " + e), Optional.empty(),
                    resource,
                    context.desired.clash(key),
                    new Snapshot.Observed(List.of(), List.of(), List.of(), Set.of(), _ -> Optional.empty(), _ -> "",
                            () -> ""),
                    new Snapshot.Tracked(Map.of(), Duration.ZERO, Map.of(), context.guards.of(key), true),
                    Optional.empty(), RunHistory.EMPTY, Optional.empty(),
                    context.statuses.previous(key, resource), context.clock.instant());
        }
    }

    /** Since when a cron job has been declared as it is, unless it has run or was edited after its first reconciliation. */
    private Optional<Instant> declaredAt(WorkloadKey key, DesiredState desired, Optional<WorkloadResource> resource,
            WorkloadStatus previous) {
        if (key.kind() != WorkloadKind.CRON_JOB || !previous.lastScheduleTime().isEmpty()) {
            return Optional.empty();
        }
        return desired.valid().flatMap(workload -> workload.origin() instanceof Origin.CustomResource
                ? resource.map(HasMetadata::getMetadata)
                        .filter(metadata -> previous.observedGeneration() == 0
                                || Objects.equals(metadata.getGeneration(), 1L))
                        .flatMap(metadata -> Timestamps.parse(metadata.getCreationTimestamp()))
                : context.desired.configuredAt(key));
    }

    public Scope scope(WorkloadKey key, OptionalLong epoch) {
        return new Scope(key, context.settings.identity().tenant(), context.settings.identity().controllerId(), epoch);
    }

    private List<HasMetadata> objects(WorkloadKey key, Optional<Rendering> rendering) {
        if (key.kind() == WorkloadKind.PROCESS) {
            List<String> names = ProcessStrategy.podNames(key);
            return Stream.<HasMetadata>concat(cache.pod(key).stream(),
                    cache.podsOf(key).stream().filter(pod -> names.indexOf(pod.getMetadata().getName()) > 0)).toList();
        }
        Stream<HasMetadata> clashing = rendering.stream().flatMap(it -> it.names().stream())
                .flatMap(name -> cache.object(name).stream())
                .filter(object -> !new MarkedObject(object).workload().equals(Optional.of(key)));
        return Stream.concat(cache.objectsOf(key), clashing).toList();
    }
}
