package dev.highlander.controlplane.node.fleet;

import dev.highlander.controlplane.node.NodeUsage;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.informer.Omissions;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates any number of nodes in one process, without running containers. It is an ordinary API client. Thread-safe.
 *
 * <p>The API server is the source of truth: nodes from an earlier run are resumed with their pods, and unwanted ones
 * are deleted.
 */
public final class SimulatedFleet implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SimulatedFleet.class);
    /** Enough concurrent writes for the store to batch its disk syncs. */
    private static final int WORKERS = 64;
    private static final Duration SYNC = Duration.ofSeconds(1);

    private static final String BY_NODE = "node";

    private final InstantSource clock;
    private final Instant started;
    private final Informers informers = new Informers();
    private final Informer<Node> nodes;
    private final Informer<Pod> pods;
    private final FleetNodes fleet;
    private final FleetPods running;
    private final Controller<String> nodeLoop;
    private final Controller<NamespacedName> podLoop;
    private final Thread beginning;

    private SimulatedFleet(KubernetesClient client, Simulation simulation, String version, InstantSource clock,
            TimeSource time) {
        this.clock = clock;
        this.started = clock.instant();
        ApiRequests api = new ApiRequests(client);
        this.fleet = new FleetNodes(simulation, api, version, clock, this::node);
        this.running = new FleetPods(simulation, api, clock, this::pod, fleet::has, fleet::address);
        this.nodeLoop = Controller.named("simulated-nodes").reconciler(fleet).workers(WORKERS).time(time).build();
        this.podLoop = Controller.named("simulated-pods").reconciler(running).workers(WORKERS).time(time).build();
        this.nodes = informers.watch(client, Node.class).withLabel(FleetNodes.LABEL, "true")
                .without(Omissions.NONE.and(NodeStatus.class, "images", "nodeInfo", "capacity", "allocatable"))
                .feed(node -> node.getMetadata().getName(), nodeLoop::enqueue).start();
        this.pods = informers.watch(client, Pod.class).without(Omissions.POD_COMMANDS)
                .index(BY_NODE, pod -> Stream.ofNullable(pod.getSpec().getNodeName()).toList())
                .feedAll(this::ours, podLoop::enqueue).start();
        this.beginning = Thread.ofVirtual().name("simulated-begin").unstarted(this::begin);
    }

    /**
     * Starts the nodes, which register in the background.
     *
     * @param client the caller closes it
     * @param version the reported kubelet version, in the form {@code vMAJOR.MINOR.PATCH}
     * @param clock the wall clock for statuses
     * @param time the monotonic clock for delays
     */
    public static SimulatedFleet start(KubernetesClient client, Simulation simulation, String version,
            InstantSource clock, TimeSource time) {
        SimulatedFleet fleet = new SimulatedFleet(client, simulation, version, clock, time);
        fleet.beginning.start();
        return fleet;
    }

    /** Deletes the simulated nodes of earlier runs in the background. */
    public static void forget(KubernetesClient client) {
        Thread.ofVirtual().name("simulated-forget").start(() -> {
            try {
                client.nodes().withLabel(FleetNodes.LABEL, "true").delete();
            } catch (KubernetesClientException e) {
                log.debug("simulated nodes of an earlier run may be left: {}", e.getMessage());
            }
        });
    }

    /** Returns the desired number of nodes. */
    public int size() {
        return fleet.names().size();
    }

    /** How many nodes are registered. */
    public long registered() {
        return fleet.registered();
    }

    /** Whether a node is one of these. */
    public boolean has(String node) {
        return fleet.has(node);
    }

    /** Returns the simulated usage of a node's containers, followed by that of the node. */
    public List<NodeUsage.Used> usage(String node) {
        return SimulatedUsage.of(pods.byIndex(BY_NODE, node), started, clock.instant());
    }

    /** How many pods run on them. */
    public int pods() {
        return running.count();
    }

    /** For tests: whether no node or pod is being reconciled or is ready to be. */
    boolean isIdle() {
        return Stream.of(nodeLoop.metrics(), podLoop.metrics())
                .allMatch(work -> work.ready() == 0 && work.inHand() == 0);
    }

    /** Stops the simulation, so that all its nodes stop sending heartbeats. Idempotent. */
    @Override
    public void close() {
        beginning.interrupt();
        podLoop.close();
        nodeLoop.close();
        informers.close();
    }

    /** Starts reconciling once the caches have synced. Before that, nodes would look new and pods deleted. */
    private void begin() {
        try {
            while (!informers.awaitSync(SYNC)) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
            }
            // The informer has already enqueued the nodes of an earlier run, which are deleted if unwanted.
            List<String> wanted = fleet.names();
            wanted.forEach(nodeLoop::enqueue);
            nodeLoop.start();
            podLoop.start();
            log.info("simulated nodes={} pods={}", wanted.size(), pods.list().size());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IllegalStateException e) {
            log.debug("closed during startup: {}", e.getMessage());
        }
    }

    /** Returns the pod's key if it is bound to a simulated node. */
    private List<NamespacedName> ours(Pod pod) {
        String node = pod.getSpec() == null ? null : pod.getSpec().getNodeName();
        return node == null || !fleet.has(node) ? List.of() : List.of(NamespacedName.of(pod));
    }

    private @Nullable Node node(String name) {
        return nodes.get(name);
    }

    private @Nullable Pod pod(NamespacedName name) {
        return pods.get(name.toString());
    }
}
