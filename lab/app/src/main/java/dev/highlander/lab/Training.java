package dev.highlander.lab;

import static java.util.Objects.requireNonNull;

import dev.highlander.app.cli.Output;
import dev.highlander.bench.api.Exercise;
import dev.highlander.bench.cluster.ClusterOptions;
import dev.highlander.bench.cluster.ClusterRun;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.speed.ElectionExercise;
import dev.highlander.bench.load.LoadException;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.server.up.TrainingLoad;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/**
 * Puts a temporary cluster under load while the JVM records an AOT cache (JEP 514 and 515). Later starts need not
 * profile the same code again, which would slow down a cluster's first minute.
 */
public final class Training implements TrainingLoad {
    /** Long enough to exercise every request path. */
    private static final Duration EACH_PHASE = Duration.ofMillis(30);
    private static final int NODES = 200;
    private static final int REPLICAS = 1_000;
    /** Above the JIT's threshold of 5,000 invocations, since many methods run once per pod. */
    private static final int PODS = 7_000;

    /** Sends requests of all kinds, holds elections, and runs pods on simulated nodes. */
    @Override
    public void run(Path kubeconfig, KubernetesClient nodes, String kubeletVersion, Output output)
            throws IOException, InterruptedException {
        try (SystemTime time = new SystemTime("training-timer")) {
            Exercise.run(kubeconfig, time, EACH_PHASE);
            ElectionExercise.run(kubeconfig, time);
            runPods(kubeconfig, nodes, kubeletVersion, time, output);
        } catch (LoadException | ElectionException e) {
            throw new IOException("the exercise failed: " + e.getMessage(), e);
        }
    }

    private static void runPods(Path kubeconfig, KubernetesClient client, String kubeletVersion, SystemTime time,
            Output output) throws IOException, InterruptedException {
        InstantSource clock = InstantSource.system();
        // Cordon the real node, which would otherwise run its share of the pods.
        client.nodes().resources().forEach(node -> node.patch("{\"spec\":{\"unschedulable\":true}}"));
        try (SimulatedFleet _ = SimulatedFleet.start(client, Simulation.ofNodes(NODES), kubeletVersion, clock, time)) {
            ClusterOptions options = new ClusterOptions(NODES, 0, REPLICAS, PODS, List.of());
            new ClusterRun(options, requireNonNull(kubeconfig.getParent()), time, clock, output::line).exercise();
        } catch (LoadException e) {
            // Training runs at the lowest priority and may time out on a busy machine. A partial cache is much better
            // than none.
            output.line("not all pods have run: " + e.getMessage());
        }
    }
}
