package dev.highlander.testkit.controllers;

import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.runtime.simulated.SimulatedRuntime;
import dev.highlander.controlplane.scheduler.Scheduler;
import dev.highlander.io.FileTree;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.ClusterControllers;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Kubernetes' controllers, a scheduler, and nodes whose pods run nothing. */
public final class SimulatedControllers implements ClusterControllers {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** For the service loader. */
    public SimulatedControllers() {}

    @Override
    public AutoCloseable start(KubernetesClient admin, int nodes, TimeSource time, InstantSource clock) {
        Deque<Runnable> stops = new ArrayDeque<>();
        try {
            Path folder = Files.createTempDirectory("highlander-nodes");
            stops.push(() -> delete(folder));
            Controllers controllers = Controllers.start(admin,
                    Controllers.Options.DEFAULT.withRootCa("simulated pods verify no certificates"), time, clock);
            stops.push(controllers::close);
            stops.push(Scheduler.start(admin, Scheduler.Settings.DEFAULT, time, clock)::close);
            String version = admin.getKubernetesVersion().getGitVersion();
            for (int i = 1; i <= nodes; i++) {
                String name = "node-" + i;
                stops.push(NodeAgent.start(admin, new SimulatedRuntime(clock),
                        new NodeOptions(name, "127.0.0.1", folder.resolve(name), version, Map.of(),
                                NodeOptions.DEFAULT_PODS),
                        clock, time)::close);
            }
            await("the controllers", controllers::ready);
            await("the nodes", () -> admin.nodes().list().getItems().size() >= nodes);
            await("the default service accounts", () -> admin.namespaces().list().getItems().stream().allMatch(
                    each -> admin.serviceAccounts().inNamespace(each.getMetadata().getName()).withName("default")
                            .get() != null));
        } catch (IOException e) {
            stops.forEach(Runnable::run);
            throw new UncheckedIOException("cannot start the simulated nodes: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            stops.forEach(Runnable::run);
            throw e;
        }
        return () -> stops.forEach(Runnable::run);
    }

    /** Polls in real time, because the test's clock may be paused. */
    private static void await(String what, BooleanSupplier ready) {
        long began = System.nanoTime();
        while (!ready.getAsBoolean()) {
            if (System.nanoTime() - began > START_TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        what + " of the test cluster were not ready after " + START_TIMEOUT.toSeconds() + " s");
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + what + " of the test cluster", e);
            }
        }
    }

    private static void delete(Path folder) {
        try {
            FileTree.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + folder, e);
        }
    }
}
