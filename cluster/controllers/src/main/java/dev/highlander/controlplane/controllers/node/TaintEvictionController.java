package dev.highlander.controlplane.controllers.node;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts pods that do not, or no longer, tolerate their node's NoExecute taints.
 *
 * <p>tolerationSeconds counts from when this controller first saw the pod on the tainted node, on its own clock. A
 * restart resets the timer, which can only delay an eviction.
 */
public final class TaintEvictionController implements ControlLoop {
    private static final Logger log = LoggerFactory.getLogger(TaintEvictionController.class);

    private final KubernetesClient client;
    private final Informer<Node> nodes;
    private final Informer<Pod> pods;
    private final TimeSource time;
    private final InstantSource clock;
    private final Events events;
    /** When each pod's toleration timer started. */
    private final ConcurrentHashMap<NamespacedName, TolerationTimer> tolerating = new ConcurrentHashMap<>();
    private final Controller<NamespacedName> controller;

    private record TolerationTimer(String uid, long since) {}

    /**
     * Creates the controller without starting it.
     *
     * @param pods must have the index {@link ClusterView#BY_NODE}
     */
    public TaintEvictionController(KubernetesClient client, Informer<Node> nodes,
            Informer<Pod> pods,
            TimeSource time, InstantSource clock) {
        this.client = client;
        this.nodes = nodes;
        this.pods = pods;
        this.time = time;
        this.clock = clock;
        this.events = new Events(client, "taint-eviction-controller", null, clock, time);
        this.controller = Controller.named("taint-eviction").reconciler(this::reconcile).workers(8).time(time).build();
        nodes.feed(this::podsToCheck, controller::enqueue);
        pods.feed((Pod pod) -> List.of(NamespacedName.of(pod)), this::podSeen);
    }

    @Override
    public void start() {
        controller.start();
    }

    @Override
    public void close() {
        controller.close();
        events.close();
    }

    /** Returns the node's pods if it has NoExecute taints, or if pending evictions may need to be cancelled. */
    private List<NamespacedName> podsToCheck(Node node) {
        if (noExecuteTaints(node).isEmpty() && tolerating.isEmpty()) {
            return List.of();
        }
        List<NamespacedName> names = new ArrayList<>();
        pods.byIndex(ClusterView.BY_NODE, node.getMetadata().getName())
                .forEach(pod -> names.add(NamespacedName.of(pod)));
        return Collections.unmodifiableList(names);
    }

    /** Filters pod events, which are frequent, while tainted nodes are rare. */
    private void podSeen(NamespacedName name) {
        Pod pod = pods.get(name.toString());
        String on = pod == null ? null : pod.getSpec().getNodeName();
        Node node = on == null ? null : nodes.get(on);
        if (tolerating.containsKey(name) || (node != null && !noExecuteTaints(node).isEmpty())) {
            controller.enqueue(name);
        }
    }

    private Outcome reconcile(NamespacedName name) {
        Pod pod = pods.get(name.toString());
        String on = pod == null ? null : pod.getSpec().getNodeName();
        Node node = on == null ? null : nodes.get(on);
        if (pod == null || node == null || pod.getMetadata().getDeletionTimestamp() != null) {
            tolerating.remove(name);
            return Outcome.done();
        }
        List<Taint> noExecuteTaints = noExecuteTaints(node);
        Optional<Duration> stay = TolerationTime.stay(pod, noExecuteTaints);
        if (noExecuteTaints.isEmpty() || stay.isEmpty()) {
            if (tolerating.remove(name) != null) {
                events.normal(pod, "TaintManagerEviction", "Cancelling deletion of Pod " + name);
            }
            return Outcome.done();
        }
        long now = time.nanos();
        String uid = pod.getMetadata().getUid();
        TolerationTimer since = tolerating.merge(name, new TolerationTimer(uid, now),
                (known, fresh) -> known.uid.equals(uid) ? known : fresh);
        Duration left = stay.get().minusNanos(now - since.since);
        if (left.isPositive()) {
            return Outcome.again(left);
        }
        evict(pod, name);
        tolerating.remove(name);
        return Outcome.done();
    }

    private void evict(Pod pod, NamespacedName name) {
        Map<String, Object> condition = Map.of("type", "DisruptionTarget", "status", "True", "reason",
                "DeletionByTaintManager", "message",
                "Taint manager: deleting due to NoExecute taint", "lastTransitionTime",
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString());
        String uid = pod.getMetadata().getUid();
        try {
            client.pods().inNamespace(name.namespace()).withName(name.name()).subresource("status").patch(
                    PatchContext.of(PatchType.STRATEGIC_MERGE),
                    Serialization.asJson(Map.of("metadata", Map.of("uid", uid), "status",
                            Map.of("conditions", List.of(condition)))));
            events.normal(pod, "TaintManagerEviction", "Marking for deletion Pod " + name);
            client.raw("/api/v1/namespaces/" + name.namespace() + "/pods/" + name.name(), "DELETE",
                    new DeleteOptionsBuilder().withNewPreconditions().withUid(uid).endPreconditions().build());
            log.info("pod={} uid={} node={} evicted: it no longer tolerates the node's taints", name, uid,
                    pod.getSpec().getNodeName());
        } catch (KubernetesClientException e) {
            // The pod was deleted or recreated.
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }

    private static List<Taint> noExecuteTaints(Node node) {
        return node.getSpec() == null
                ? List.of()
                : requireNonNullElse(node.getSpec().getTaints(), List.<Taint>of()).stream()
                        .filter(taint -> "NoExecute".equals(taint.getEffect())).toList();
    }
}
