package dev.highlander.server.up;

import dev.highlander.app.cli.Version;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.controlplane.node.network.ServiceNetwork;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The nodes of an embedded cluster: either this host or simulated nodes. With both, users could not tell which pods
 * really run.
 */
sealed interface Nodes extends AutoCloseable {
    /** The kubelet version that nodes report. */
    String VERSION = KubernetesVersion.gitVersion(Version.text());

    /**
     * Starts the nodes.
     *
     * @param simulation the simulated nodes; if there are none, this host is the node
     * @param range the Service CIDR
     * @param host the options of this host's node
     * @param held the pods that this host's node must not start yet
     * @param clients creates a client for a user; the caller closes it after the nodes
     * @param runtime this host's container runtime
     */
    static Nodes start(Simulation simulation, ServiceRange range, ClusterPorts clusterPorts, NodeOptions host,
            Predicate<Pod> held, Function<String, KubernetesClient> clients,
            ContainerRuntime runtime, InstantSource clock, TimeSource time) throws IOException {
        int simulated = simulation.nodeCount();
        if (simulated > 0) {
            KubernetesClient client = clients.apply("system:simulated-nodes");
            SimulatedFleet fleet = SimulatedFleet.start(client, simulation, VERSION, clock, time);
            // Pods of an earlier run must not wait for this host's node, which will not return.
            Thread.ofVirtual().name("forget-node").start(() -> client.nodes().withName(host.name()).delete());
            return new Fleet(fleet, simulated);
        }
        KubernetesClient client = clients.apply("system:node:" + host.name());
        SimulatedFleet.forget(client);
        ServiceNetwork services = ServiceNetwork.start(clients.apply("system:kube-proxy"), host.name(), range,
                clusterPorts, clock,
                time);
        return new ThisMachine(host.name(), runtime.version(), services, NodeAgent.start(client, runtime,
                host.evictingAt(Thresholds.NONE).with(services), held, clock, time));
    }

    /** The name of this machine's node. */
    String name();

    /** This host's node agent; empty for simulated nodes. */
    Optional<NodeAgent> agent();

    @Override
    void close();

    /**
     * This host as a node.
     *
     * @param runtime the runtime's version, such as {@code docker://20.10.24}
     * @param services the Service proxy for its pods
     */
    record ThisMachine(String name, String runtime, ServiceNetwork services, NodeAgent running) implements Nodes {
        @Override
        public Optional<NodeAgent> agent() {
            return Optional.of(running);
        }

        @Override
        public void close() {
            running.close();
            services.close();
        }

        @Override
        public String toString() {
            return name + "  (runs "
                    + (runtime.startsWith("process:") ? "processes of this machine" : "containers by " + runtime)
                    + ")";
        }
    }

    /** Simulated nodes. */
    record Fleet(SimulatedFleet fleet, int count) implements Nodes {
        @Override
        public String name() {
            return "simulated";
        }

        @Override
        public Optional<NodeAgent> agent() {
            return Optional.empty();
        }

        @Override
        public void close() {
            fleet.close();
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%,d simulated, which run no containers", count);
        }
    }
}
