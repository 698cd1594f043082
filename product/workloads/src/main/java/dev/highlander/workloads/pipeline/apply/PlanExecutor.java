package dev.highlander.workloads.pipeline.apply;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.guard.failover.PodPlacement;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.pipeline.cache.PendingWrites;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.FailedPulls;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Tracker;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the actions of a plan, for every kind. One for each term; thread-safe for different workloads. */
public final class PlanExecutor {
    private static final Logger log = LoggerFactory.getLogger(PlanExecutor.class);

    private final LeaderApi leader;
    private final PendingWrites pending;
    private final Tracker tracker;
    private final RecordStore records;
    private final PodPlacement placement;
    private final MetricsRecorder metrics;
    private final WorkloadListener listener;
    private final ApiWriter api;
    private final ObjectRecreator recreator;

    public PlanExecutor(LeaderApi leader, PendingWrites pending, Tracker tracker, RecordStore records,
            PodPlacement placement, MetricsRecorder metrics, WorkloadListener listener) {
        this.pending = pending;
        this.tracker = tracker;
        this.records = records;
        this.placement = placement;
        this.metrics = metrics;
        this.listener = listener;
        this.leader = leader;
        this.api = leader.api();
        this.recreator = new ObjectRecreator(leader);
    }

    /** Applies the actions in order. Returns another plan if one meets an object that the cache does not show. */
    public Plan apply(Snapshot snapshot, Plan plan) {
        for (Action action : plan.actions()) {
            try {
                apply(snapshot, action);
            } catch (KubernetesClientException e) {
                if (action instanceof Action.Create(Rendered desired) && e.getCode() == 409) {
                    return leader.reader().get(ObjectName.of(desired.object()))
                            .flatMap(object -> Planner.obstacle(snapshot.scope(), object))
                            .orElseThrow(() -> e);
                }
                throw e;
            }
        }
        return plan;
    }

    private void apply(Snapshot snapshot, Action action) {
        WorkloadKey key = snapshot.key();
        switch (action) {
            case Action.Create(Rendered desired) -> create(snapshot, desired);
            case Action.Update update -> {
                confirmOwner(snapshot, update.object());
                written(key,
                        api.apply(update.object(), update.configuration(), update.fingerprint(), snapshot.owner()));
                listener.wrote(key, "update");
                boolean edited = update.drifted() && !FailedPulls.of(snapshot).areEndedBy(update.configuration());
                event(snapshot, update.object(), edited ? Reason.Restored : Reason.Updated, "updated",
                        edited ? ": somebody else had changed it" : "");
            }
            case Action.Adopt(HasMetadata object, String fingerprint) -> {
                confirmOwner(snapshot, object);
                written(key, api.adopt(object, fingerprint, owner(snapshot)));
                listener.wrote(key, "adopt");
                log.info("object adopted workload=\"{}\" object=\"{}\" epoch={}", key, ObjectName.of(object),
                        api.epoch());
            }
            case Action.Fence(HasMetadata object) -> pending.written(key, api.fence(object));
            case Action.Recreate(HasMetadata object) -> {
                deleted(key, object, recreator.delete(key, object));
                event(snapshot, object, Reason.Renewing, "recreating", ": an immutable field has changed");
            }
            case Action.Stop stop -> stop(snapshot, stop);
            case Action.Retire(HasMetadata cron) -> retire(snapshot, cron);
            case Action.Orphan(HasMetadata object) ->
                pending.written(key, api.annotate(object, Marks.ORPHANED, "true"));
            case Action.RecordConfig config -> recordConfig(snapshot, config);
            case Action.RecordCopies(Pod pod, String mark) ->
                pending.written(key, api.annotate(pod, Marks.COPIES, mark));
            case Action.RemoveLegacyFinalizer(Pod pod) -> api.removeLegacyFinalizer(pod);
            case Action.ForceDelete(Pod pod) -> forceDelete(snapshot, pod);
        }
    }

    private void create(Snapshot snapshot, Rendered desired) {
        HasMetadata object = desired.object();
        if (object instanceof Pod pod) {
            placement.prepare(snapshot.key(), pod);
        } else {
            PodTemplates.annotate(object.getMetadata(), Marks.OWN_NAMES,
                    String.join(",", new MarkedObject(object).ownNames()));
        }
        Optional<HasMetadata> owner = owner(snapshot);
        HasMetadata created = recreator.createSuccessor(snapshot.key(), desired, owner).orElse(null);
        if (created == null) {
            created = api.create(desired, owner);
            tracker.written(snapshot.key(), created); // Not for a successor, which may still differ from the spec.
        }
        pending.written(snapshot.key(), created);
        metrics.created(snapshot.key());
        event(snapshot, created, Reason.Created, "created", "");
    }

    private void stop(Snapshot snapshot, Action.Stop stop) {
        if (hasUnseenRun(snapshot, stop.object())) {
            return;
        }
        if (stop.object() instanceof Pod pod) {
            tracker.stopping(snapshot.key(), pod, stop.next());
        }
        deleted(snapshot.key(), stop.object(), api.deleteWithPods(api.markStopping(stop.object())));
        metrics.stopping(snapshot.key());
        event(snapshot, stop.object(), Reason.Stopping, "stopping", ": " + stop.reason().message());
    }

    private void retire(Snapshot snapshot, HasMetadata cron) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata/annotations").put(Marks.SUSPENDED, "true").put(Marks.FINGERPRINT, Marks.REMOVED);
        pending.written(snapshot.key(), api.patch(cron, patch));
    }

    /** The cache may not show a run that has just started. Its event has the removed job planned again. */
    private boolean hasUnseenRun(Snapshot snapshot, HasMetadata object) {
        if (!(snapshot.desired() instanceof DesiredState.Absent(boolean evacuated)) || evacuated
                || !new MarkedObject(object).annotation(Marks.FINGERPRINT).equals(Marks.REMOVED)) {
            return false;
        }
        Set<String> seen = new HashSet<>();
        snapshot.observed().jobs().forEach(job -> seen.add(job.getMetadata().getResourceVersion()));
        return leader.reader().list(Job.class, snapshot.scope()).stream()
                .anyMatch(job -> !seen.contains(job.getMetadata().getResourceVersion()));
    }

    /** Under another field manager, so that our next apply keeps the annotations. The write before it has the fence check our epoch. */
    private void recordConfig(Snapshot snapshot, Action.RecordConfig config) {
        HasMetadata fenced = api.fence(config.object());
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata").put("resourceVersion", fenced.getMetadata().getResourceVersion())
                .putObject("annotations")
                .put(Marks.CONFIG_DIGEST, config.digest());
        if (config.restart()) {
            patch.withObject("/spec/template/metadata/annotations").put(Marks.CONFIG_DIGEST, config.digest());
        }
        written(snapshot.key(), api.patchPreserved(fenced, patch));
        if (config.restart()) {
            event(snapshot, fenced, Reason.Restarting, "restarting", ": " + Action.StopReason.CONFIG_CHANGED.message());
        }
    }

    /**
     * An object may lack its owner because that is being deleted with {@code --cascade=orphan}, and the cache does not show it yet. Then this
     * write, which changes nothing, conflicts.
     */
    private void confirmOwner(Snapshot snapshot, HasMetadata object) {
        snapshot.owner().filter(_ -> !new MarkedObject(object).ownedBy(snapshot.ownerUid()))
                .ifPresent(owner -> api.patch(owner, JsonNodeFactory.instance.objectNode()));
    }

    private void forceDelete(Snapshot snapshot, Pod pod) {
        String node = pod.getSpec().getNodeName();
        if (node == null || NodeView.isLost(leader.reader().node(node))) {
            api.forceDelete(pod);
            leader.events().warning(snapshot.subject(), Reason.NodeLost,
                    DisplayNames.of(pod) + " is force-deleted, as " + DisplayNames.machine(pod) + " " + node
                            + " does not answer; if its process still runs there, there will be two");
        }
    }

    private Optional<HasMetadata> owner(Snapshot snapshot) {
        return snapshot.owner().map(HasMetadata.class::cast)
                .or(() -> Optional.of(snapshot.key()).filter(key -> key.kind() == WorkloadKind.PROCESS)
                        .map(key -> records.fileOwner(api, leader.reader(), key.namespace())));
    }

    private void written(WorkloadKey key, HasMetadata response) {
        tracker.written(key, response);
        pending.written(key, response);
    }

    private void deleted(WorkloadKey key, HasMetadata object, Optional<HasMetadata> terminating) {
        terminating.ifPresentOrElse(response -> pending.written(key, response),
                () -> pending.deleted(key, object));
    }

    private void event(Snapshot snapshot, HasMetadata object, Reason reason, String verb, String cause) {
        String name = DisplayNames.ofHostObject(object).orElse(ObjectName.of(object).toString());
        leader.events().normal(snapshot.subject(object), snapshot.epoch(), reason, verb + " " + name + cause);
    }
}
