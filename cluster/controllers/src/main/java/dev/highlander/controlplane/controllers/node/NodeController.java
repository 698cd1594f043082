package dev.highlander.controlplane.controllers.node;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.node.NodeTaints.EvictionDecision;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informer;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node lifecycle controller.
 *
 * <p>For each node it (1) checks for a new heartbeat, (2) sets the conditions to Unknown once the grace period has
 * passed, (3) syncs the taints with the conditions, and (4) marks the pods of an unready node as not ready. Each write
 * is separate and skipped if already applied, so the next reconciliation recovers from a crash in between.
 */
public final class NodeController implements ControlLoop {
    /** The namespace of the nodes' heartbeat Leases. */
    public static final String LEASES = "kube-node-lease";

    private static final Logger log = LoggerFactory.getLogger(NodeController.class);
    private static final Duration RETRY_CLEARING = Duration.ofSeconds(5);

    private final KubernetesClient client;
    private final Informer<Node> nodes;
    private final Informer<Lease> leases;
    private final Informer<Pod> pods;
    private final TimeSource time;
    private final InstantSource clock;
    private final Events events;
    private final EvictionRateLimiter rateLimiter = new EvictionRateLimiter();
    private final ConcurrentHashMap<String, NodeHeartbeat> heartbeats = new ConcurrentHashMap<>();
    private final Controller<String> controller;

    /**
     * Creates the controller without starting it.
     *
     * @param leases the Leases in {@link #LEASES}
     * @param pods must have the index {@link ClusterView#BY_NODE}
     */
    public NodeController(KubernetesClient client, Informer<Node> nodes, Informer<Lease> leases,
            Informer<Pod> pods, TimeSource time, InstantSource clock) {
        this.client = client;
        this.nodes = nodes;
        this.leases = leases;
        this.pods = pods;
        this.time = time;
        this.clock = clock;
        this.events = new Events(client, "node-controller", null, clock, time);
        this.controller = Controller.named("node").reconciler(this::reconcile).workers(4).time(time).build();
        nodes.feed((Node node) -> List.of(node.getMetadata().getName()), controller::enqueue);
        leases.feed((Lease lease) -> List.of(lease.getMetadata().getName()), controller::enqueue);
        pods.feed(NodeController::readyOn, this::podSeen);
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

    /** Returns the node of a ready pod, which must be marked as not ready if the node is unready. */
    private static List<String> readyOn(Pod pod) {
        String node = pod.getSpec().getNodeName();
        return node != null && isReady(pod) ? List.of(node) : List.of();
    }

    private void podSeen(String nodeName) {
        Node node = nodes.get(nodeName);
        if (node != null && !NodeHeartbeat.isReady(node)) {
            controller.enqueue(nodeName);
        }
    }

    private Outcome reconcile(String name) {
        Node node = nodes.get(name);
        if (node == null) {
            heartbeats.remove(name);
            return Outcome.done();
        }
        long now = time.nanos();
        Lease lease = leases.get(LEASES + "/" + name);
        NodeHeartbeat seen = NodeHeartbeat.observe(heartbeats.get(name), node, lease, now);
        if (heartbeats.put(name, seen) == null) {
            events.normal(node, "RegisteredNode",
                    "Node " + name + " event: Registered Node " + name + " in Controller");
        }
        Duration left = seen.left(node, now);
        List<NodeCondition> conditions = NodeHeartbeat.conditions(node);
        boolean wasReady = NodeHeartbeat.isReady(node);
        if (!left.isPositive()) {
            conditions = UnknownConditions.of(node, timestamp());
            if (!conditions.equals(NodeHeartbeat.conditions(node))) {
                writeConditions(node, conditions);
                log.warn("node={} has sent no heartbeat for {} s; its conditions are set to Unknown", name,
                        seen.sign().age(now).toSeconds());
            }
        }
        boolean ready = wasReady && left.isPositive();
        boolean again = syncTaints(node, conditions, ready, now);
        if (!ready) {
            markPodsNotReady(node);
        }
        if (wasReady && !ready) {
            events.normal(node, "NodeNotReady", "Node " + name + " status is now: NodeNotReady");
        }
        if (again) {
            return Outcome.again(RETRY_CLEARING);
        }
        return left.isPositive() ? Outcome.again(left) : Outcome.done();
    }

    private void writeConditions(Node node, List<NodeCondition> conditions) {
        // The resourceVersion precondition lets a concurrent heartbeat win.
        Map<String, Object> meta = Map.of("uid", node.getMetadata().getUid(), "resourceVersion",
                node.getMetadata().getResourceVersion());
        client.nodes().withName(node.getMetadata().getName()).subresource("status").patch(
                PatchContext.of(PatchType.JSON_MERGE),
                Serialization.asJson(Map.of("metadata", meta, "status", Map.of("conditions", conditions))));
    }

    /** Syncs the taints. Returns whether the NoExecute taint was rate-limited and must be retried. */
    private boolean syncTaints(Node node, List<NodeCondition> conditions, boolean ready, long now) {
        List<Taint> current = node.getSpec() == null
                ? List.of()
                : requireNonNullElse(node.getSpec().getTaints(), List.<Taint>of());
        boolean cordoned = node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
        boolean reported = conditions.stream().anyMatch(one -> "Ready".equals(one.getType()));
        boolean cleared = current.stream().anyMatch(NodeController::clears);
        EvictionDecision clearing = !ready && reported ? clearing(node, cleared, now) : EvictionDecision.HOLD;
        List<Taint> taints = NodeTaints.of(conditions, cordoned, current, clearing, timestamp());
        if (!taints.equals(current)) {
            writeTaints(node, ready, taints);
        }
        return !ready && reported && taints.stream().noneMatch(NodeController::clears);
    }

    private EvictionDecision clearing(Node node, boolean begun, long now) {
        Map<String, EvictionRateLimiter.Zone> zones = zones(node, false);
        if (!begun) {
            return rateLimiter.ask(zone(node), zones, now);
        }
        // A node that is already tainted does not count against the rate limit again.
        return zones.values().stream().allMatch(EvictionRateLimiter.Zone::fullyDisrupted)
                ? EvictionDecision.STOP
                : EvictionDecision.HOLD;
    }

    private void writeTaints(Node node, boolean ready, List<Taint> taints) {
        // The list is replaced as a whole, so patch at the version just read. A concurrent status write causes a retry.
        Map<String, @Nullable Object> spec = new LinkedHashMap<>();
        spec.put("taints", taints.isEmpty() ? null : taints);
        Node live = client.nodes().withName(node.getMetadata().getName()).get();
        List<Taint> before = node.getSpec() == null
                ? List.of()
                : requireNonNullElse(node.getSpec().getTaints(), List.<Taint>of());
        if (live == null || !live.getMetadata().getUid().equals(node.getMetadata().getUid())
                || !before.equals(requireNonNullElse(live.getSpec().getTaints(), List.<Taint>of()))) {
            return;
        }
        if (NodeHeartbeat.isReady(live) != ready) {
            return; // the cache is behind, and its update leads to the right taints
        }
        client.nodes().withName(node.getMetadata().getName()).patch(PatchContext.of(PatchType.JSON_MERGE),
                Serialization.asJson(
                        Map.of("metadata", Map.of("resourceVersion", live.getMetadata().getResourceVersion()), "spec",
                                spec)));
    }

    private static boolean clears(Taint taint) {
        return "NoExecute".equals(taint.getEffect())
                && (NodeTaints.NOT_READY.equals(taint.getKey()) || NodeTaints.UNREACHABLE.equals(taint.getKey()));
    }

    /** Returns each zone's health, using the given readiness for this node. */
    private Map<String, EvictionRateLimiter.Zone> zones(Node node, boolean ready) {
        Map<String, EvictionRateLimiter.Zone> zones = new HashMap<>();
        for (Node one : nodes.list()) {
            boolean same = one.getMetadata().getName().equals(node.getMetadata().getName());
            boolean oneReady = same ? ready : NodeHeartbeat.isReady(one);
            zones.merge(zone(one), new EvictionRateLimiter.Zone(0, 0).plus(oneReady),
                    (known, _) -> known.plus(oneReady));
        }
        return zones;
    }

    private static String zone(Node node) {
        Map<String, String> labels = requireNonNullElse(node.getMetadata().getLabels(), Map.<String, String>of());
        return labels.getOrDefault("topology.kubernetes.io/region", "") + "/"
                + labels.getOrDefault("topology.kubernetes.io/zone", "");
    }

    private void markPodsNotReady(Node node) {
        for (Pod pod : pods.byIndex(ClusterView.BY_NODE, node.getMetadata().getName())) {
            if (!isReady(pod)) {
                continue;
            }
            Map<String, Object> ready = Map.of("type", "Ready", "status", "False", "lastTransitionTime", timestamp());
            String patch = Serialization.asJson(Map.of("metadata", Map.of("uid", pod.getMetadata().getUid()), "status",
                    Map.of("conditions", List.of(ready))));
            try {
                client.pods().inNamespace(pod.getMetadata().getNamespace()).withName(pod.getMetadata().getName())
                        .subresource("status")
                        .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
                events.warning(pod, "NodeNotReady", "Node is not ready");
            } catch (KubernetesClientException e) {
                if (e.getCode() != 404 && e.getCode() != 409) {
                    throw e;
                }
            }
        }
    }

    private static boolean isReady(Pod pod) {
        return pod.getStatus() != null
                && requireNonNullElse(pod.getStatus().getConditions(), List.<PodCondition>of()).stream()
                        .anyMatch(one -> "Ready".equals(one.getType()) && "True".equals(one.getStatus()));
    }

    private String timestamp() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
