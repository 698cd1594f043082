package dev.highlander.controlplane.conformance;

import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.controllers.defaults.ApiServiceController;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.runtime.simulated.SimulatedRuntime;
import dev.highlander.controlplane.scheduler.Scheduler;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An API server, the scheduler, all controllers, and the simulated nodes {@code node-a} to {@code node-c}. A label on
 * each pod controls its behaviour.
 */
final class SimulatedCluster implements AutoCloseable {
    static final List<String> NODES = List.of("node-a", "node-b", "node-c");
    private static final Duration BOUND = Duration.ofMinutes(2);

    private final TimeSource time;
    private final InstantSource clock;
    private final TestCluster api = TestCluster.start();
    private final Map<String, NodeAgent> agents = new HashMap<>();
    private final Path directory;
    private final Scheduler scheduler;
    private final Controllers controllers;

    /**
     * Starts the cluster and waits until it is ready.
     *
     * @param directory holds the nodes' state
     */
    SimulatedCluster(Path directory) throws IOException {
        this(directory, new SystemTime("simulated-cluster-timer"), InstantSource.system());
    }

    /** Starts a cluster whose controllers, scheduler and nodes use the given clock. */
    SimulatedCluster(Path directory, TimeSource time, InstantSource clock) throws IOException {
        this.directory = directory;
        this.time = time;
        this.clock = clock;
        controllers = Controllers.start(client(), Controllers.Options.DEFAULT.withRootCa("the authority's PEM")
                .withApiServer(new ApiServiceController.Place(NODES.getFirst(), "127.0.0.1", 6443, "10.96.0.1")), time,
                clock);
        scheduler = Scheduler.start(client(), Scheduler.Settings.DEFAULT, time, clock);
        for (String node : NODES) {
            startNode(node);
        }
        await("controllers").atMost(BOUND).until(controllers::ready);
        await("nodes").atMost(BOUND).until(() -> client().nodes().list().getItems().size() == NODES.size());
    }

    /** An administrator's client; closed with the cluster. */
    KubernetesClient client() {
        return api.client();
    }

    /** The API server's handler, for clients with a custom transport. */
    Handler handler() {
        return api.handler();
    }

    /** An administrator's kubeconfig, for {@code kubectl}. */
    Path kubeconfig() throws IOException {
        return api.kubeconfig();
    }

    /** Creates a namespace that is ready for pods. */
    String namespace(String name) {
        client().namespaces().resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build())
                .create();
        await("service account").atMost(BOUND)
                .until(() -> client().serviceAccounts().inNamespace(name).withName("default").get() != null);
        return name;
    }

    /** Stops a node's agent abruptly, like a crash or a network partition. */
    void silence(String node) {
        NodeAgent agent = agents.remove(node);
        if (agent == null) {
            throw new IllegalArgumentException("node " + node + " is silent already; running: " + agents.keySet());
        }
        agent.close();
    }

    /** Starts or restarts a node's agent. */
    void startNode(String node) throws IOException {
        agents.put(node, NodeAgent.start(client(), new SimulatedRuntime(clock),
                new NodeOptions(node, "127.0.0.1", directory.resolve(node), "v1.32.0",
                        Map.of("topology.kubernetes.io/zone", "z1"), NodeOptions.DEFAULT_PODS),
                clock, time));
    }

    @Override
    public void close() {
        agents.values().forEach(NodeAgent::close);
        scheduler.close();
        controllers.close();
        api.close();
        if (time instanceof SystemTime own) {
            own.close();
        }
    }
}
