package dev.highlander.app.up;

import dev.highlander.app.Version;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.network.ServiceNetwork;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;

/**
 * The nodes of an embedded cluster: this machine, which runs processes; or any number that only say so. Not both: nobody could tell which
 * of the pods do something.
 */
sealed interface Nodes extends AutoCloseable {
    /** What the nodes say they run. */
    String VERSION = "v1.32.0+highlander-" + Version.text();

    /**
     * Starts them.
     *
     * @param simulation the simulated nodes; none for this machine
     * @param range the addresses of services
     * @param host the name of this machine's node
     * @param clients makes a client of a user, which is closed after the nodes
     * @param runtime runs the processes of this machine
     * @param directory where this machine's node keeps what it must remember
     */
    static Nodes start(Simulation simulation, ServiceRange range, String host,
            Function<String, KubernetesClient> clients,
            ContainerRuntime runtime, Path directory, InstantSource clock, TimeSource time) throws IOException {
        int simulated = simulation.nodes().stream().mapToInt(Simulation.NodeGroup::count).sum();
        if (simulated > 0) {
            KubernetesClient client = clients.apply("system:simulated-nodes");
            SimulatedFleet fleet = SimulatedFleet.start(client, simulation, VERSION, clock, time);
            // What ran here in an earlier run must not wait for a node that does not come back.
            Thread.ofVirtual().name("forget-node").start(() -> client.nodes().withName(host).delete());
            return new Fleet(fleet, simulated);
        }
        KubernetesClient client = clients.apply("system:node:" + host);
        SimulatedFleet.forget(client);
        ServiceNetwork services = ServiceNetwork.start(clients.apply("system:kube-proxy"), host, range, clock,
                time);
        return new ThisMachine(host, runtime.version(), services, NodeAgent.start(client, runtime,
                NodeOptions.local(host, directory, VERSION).with(services), clock, time));
    }

    /** The name of this machine's node. */
    String name();

    /** The agent whose containers can be looked into; empty where there are none. */
    Optional<NodeAgent> agent();

    @Override
    void close();

    /**
     * This machine as a node.
     *
     * @param runtime what runs its containers, as {@code docker://20.10.24}
     * @param services the services that its pods reach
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
            return "%,d simulated, which run no containers".formatted(count);
        }
    }
}
