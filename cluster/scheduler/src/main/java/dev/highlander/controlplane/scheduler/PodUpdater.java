package dev.highlander.controlplane.scheduler;

import static dev.highlander.reconcile.ApiRequests.CONFLICT;
import static dev.highlander.reconcile.ApiRequests.NOT_FOUND;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.host.HostProgram;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Events;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The scheduler's writes to pods: bindings, preemptions, the PodScheduled condition and events. Blocking. */
final class PodUpdater implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PodUpdater.class);
    private static final String SCHEDULED = "PodScheduled";

    private final KubernetesClient client;
    private final ApiRequests api;
    private final InstantSource clock;
    private final Map<String, Events> events = new HashMap<>();

    PodUpdater(KubernetesClient client, Set<String> schedulerNames, TimeSource time, InstantSource clock) {
        this.client = client;
        this.api = new ApiRequests(client);
        this.clock = clock;
        schedulerNames.forEach(name -> events.put(name, new Events(client, name, null, clock, time)));
    }

    /**
     * Binds a pod to a node. Returns the failure, or null. Retries are safe, because the API server binds a pod only
     * once.
     */
    @Nullable
    Exception bind(PodFacts pod, String node) {
        String namespace = pod.name().namespace();
        String name = pod.name().name();
        // The UID makes the API server reject the binding if the pod was recreated.
        Map<String, Object> binding = Map.of("apiVersion", "v1", "kind", "Binding",
                "metadata", Map.of("namespace", namespace, "name", name, "uid", pod.uid()),
                "target", Map.of("apiVersion", "v1", "kind", "Node", "name", node));
        try {
            api.post("/api/v1/namespaces/" + namespace + "/pods/" + name + "/binding", binding);
        } catch (KubernetesClientException e) {
            // The informer reports a deleted pod.
            return e.getCode() == NOT_FOUND ? null : e;
        }
        // A host program's status and history name its server.
        if (!pod.demands().nodeSelector().containsKey(HostProgram.NODE_LABEL)) {
            tell(pod, pod.schedulerName(), Events.Type.NORMAL, "Scheduled",
                    "Successfully assigned " + namespace + "/" + name + " to " + node);
        }
        return null;
    }

    /**
     * Records a FailedScheduling event, and updates the PodScheduled condition if it has changed.
     *
     * @param pod the current pod; null if it was deleted
     * @param reason {@code Unschedulable} or {@code SchedulerError}
     * @param nominated the nominatedNodeName; empty to clear it, null to keep it
     */
    void refused(@Nullable Pod pod, String reason, String message, @Nullable String nominated) {
        if (pod == null) {
            return;
        }
        // For a host program the controller warns instead, in terms of servers.
        if (!HostProgram.isIn(pod.getSpec())) {
            tell(PodFacts.of(pod), pod.getSpec().getSchedulerName(), Events.Type.WARNING, "FailedScheduling", message);
        }
        PodCondition before = condition(pod, SCHEDULED);
        String waiting = pod.getStatus() == null ? "" : requireNonNullElse(pod.getStatus().getNominatedNodeName(), "");
        boolean told = before != null && "False".equals(before.getStatus()) && reason.equals(before.getReason())
                && message.equals(before.getMessage());
        if (told && (nominated == null || nominated.equals(waiting))) {
            return;
        }
        Map<String, @Nullable Object> status = new LinkedHashMap<>();
        if (nominated != null && !nominated.equals(waiting)) {
            status.put("nominatedNodeName", nominated.isEmpty() ? null : nominated);
        }
        status.put("conditions", List.of(condition(before, SCHEDULED, "False", reason, message)));
        patchStatus(PodFacts.of(pod), status);
    }

    /** Clears a pod's nominatedNodeName. */
    void displaced(PodFacts pod) {
        Map<String, @Nullable Object> status = new LinkedHashMap<>();
        status.put("nominatedNodeName", null);
        patchStatus(pod, status);
    }

    /**
     * Preempts a pod: sets its DisruptionTarget condition, which tells controllers the cause, then deletes it
     * gracefully. Returns the failure, or null.
     *
     * @param shown the current victim; null if it was deleted
     */
    @Nullable
    Exception evict(PodFacts victim, @Nullable Pod shown, PodFacts preemptor, String node) {
        if (shown == null) {
            return null;
        }
        String scheduler = preemptor.schedulerName();
        try {
            patchStatusOrFail(victim, Map.of("conditions", List.of(condition(condition(shown, "DisruptionTarget"),
                    "DisruptionTarget", "True", "PreemptionByScheduler",
                    scheduler + ": preempting to accommodate a higher priority pod"))));
            client.raw("/api/v1/namespaces/" + victim.name().namespace() + "/pods/" + victim.name().name(), "DELETE",
                    "{\"apiVersion\":\"v1\",\"kind\":\"DeleteOptions\",\"preconditions\":{\"uid\":\"" + victim.uid()
                            + "\"}}");
        } catch (KubernetesClientException e) {
            // The victim was already deleted or recreated.
            return e.getCode() == NOT_FOUND || e.getCode() == CONFLICT ? null : e;
        }
        tell(victim, scheduler, Events.Type.NORMAL, "Preempted",
                "Preempted by pod " + preemptor.uid() + " on node " + node);
        return null;
    }

    @Override
    public void close() {
        events.values().forEach(Events::close);
    }

    private void tell(PodFacts pod, String scheduler, Events.Type type, String reason, String message) {
        Events recorder = events.get(scheduler);
        if (recorder != null) {
            ObjectReference reference = new ObjectReferenceBuilder().withApiVersion("v1").withKind("Pod")
                    .withNamespace(pod.name().namespace()).withName(pod.name().name()).withUid(pod.uid()).build();
            recorder.record(reference, type, reason, message);
        }
    }

    private void patchStatus(PodFacts pod, Map<String, ? extends @Nullable Object> status) {
        try {
            patchStatusOrFail(pod, status);
        } catch (KubernetesClientException e) {
            // The pod was deleted or the API server is unavailable. The next attempt writes the status again.
            log.debug("pod={} status not written: {}", pod.name(), e.toString());
        }
    }

    private void patchStatusOrFail(PodFacts pod, Map<String, ? extends @Nullable Object> status) {
        // The UID causes a conflict if the pod was recreated.
        client.pods().inNamespace(pod.name().namespace()).withName(pod.name().name()).subresource("status").patch(
                PatchContext.of(PatchType.STRATEGIC_MERGE),
                Serialization.asJson(Map.of("metadata", Map.of("uid", pod.uid()), "status", status)));
    }

    private Map<String, @Nullable Object> condition(@Nullable PodCondition before, String type, String status,
            String reason, String message) {
        String unchanged = before == null || !status.equals(before.getStatus())
                ? null
                : before.getLastTransitionTime();
        Map<String, @Nullable Object> condition = new LinkedHashMap<>();
        condition.put("type", type);
        condition.put("status", status);
        condition.put("reason", reason);
        condition.put("message", message);
        condition.put("lastProbeTime", null);
        condition.put("lastTransitionTime",
                requireNonNullElse(unchanged, clock.instant().truncatedTo(ChronoUnit.SECONDS).toString()));
        return condition;
    }

    private static @Nullable PodCondition condition(Pod pod, String type) {
        if (pod.getStatus() == null) {
            return null;
        }
        return requireNonNullElse(pod.getStatus().getConditions(), List.<PodCondition>of()).stream()
                .filter(one -> type.equals(one.getType())).findFirst().orElse(null);
    }
}
