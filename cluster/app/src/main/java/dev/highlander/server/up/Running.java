package dev.highlander.server.up;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.data.AcceptedConfig;
import dev.highlander.app.cli.data.RunningUp;
import dev.highlander.app.controller.RunningController;
import dev.highlander.app.controller.config.ReloadSocket;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.ShutdownGrace;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.server.processes.ChildProcesses;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Everything that {@code up} has started. */
final class Running implements AutoCloseable {
    static final String STOPPING = "stopping: each program has its grace period to finish; Ctrl-C kills them now";
    private static final String UPGRADING = "stopping for an upgrade: programs without a lease keep running";

    private static final Duration FIRST_PODS = Duration.ofSeconds(30);

    private final Closing closing;
    private final TimeSource time;
    private final HighlanderConfig config;
    private final DataDirectory directory;
    private final EmbeddedCluster cluster;
    private final Optional<RunningController> controller;
    private final Optional<ChildProcesses> processes;
    private final Optional<Path> file;
    private final Output output;
    private final CountDownLatch firstPods;
    /** Closed before the console frees its port. */
    private final Closing published = new Closing();

    Running(Closing closing, TimeSource time, HighlanderConfig config, DataDirectory directory,
            EmbeddedCluster cluster,
            Optional<RunningController> controller, Optional<ChildProcesses> processes, Optional<Path> file,
            Output output, CountDownLatch firstPods) {
        this.closing = closing;
        this.time = time;
        this.config = config;
        this.directory = directory;
        this.cluster = cluster;
        this.controller = controller;
        this.processes = processes;
        this.file = file;
        this.output = output;
        this.firstPods = firstPods;
    }

    /**
     * Starts the cluster and its controllers, in the order that {@link Startup} gives.
     *
     * @param ownFile whether the configuration is the user's, and not the quick start
     * @param controllers none, one in this process, or several as child processes
     */
    static Running start(LoadedConfig loaded, boolean ownFile, DataDirectory directory, ClusterOptions options,
            ControllerGroup controllers, Output output) throws IOException, InterruptedException {
        Closing closing = new Closing();
        try {
            return new Startup(closing, loaded, ownFile, directory, options, controllers, output).run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    /**
     * Reloads the configuration file when it changes. Controllers in child processes do that themselves.
     *
     * @param again rereads the file; throws {@link dev.highlander.app.cli.UserError} if it is invalid
     */
    void follow(LoadedConfig loaded, Supplier<LoadedConfig> again) {
        InstantSource clock = InstantSource.system();
        if (controller.isPresent()) {
            AcceptedConfig accepted = new AcceptedConfig(directory.path());
            accepted.save(loaded);
            controller.get().follow(loaded, again, accepted::save, time, clock,
                    said -> output.leadership(clock.instant(), said));
            controller.get().serveReloads(directory.resolve(ReloadSocket.FOLDER).resolve("up"));
        }
    }

    /** Prints the banner, and publishes the console's address. */
    void announce() {
        controller.map(RunningController::consoleUrl).ifPresent(
                url -> published.add("address", new RunningUp(URI.create(url), file).publish(directory.path())));
        String banner = new Banner(config, file, directory, cluster, controller, processes).text();
        output.release(() -> output.line(banner));
    }

    /** Waits until the first container runs, then puts the cluster through a few runs and each {@link TrainingLoad}. */
    void exercise() throws IOException, InterruptedException {
        if (!firstPods.await(FIRST_PODS.toSeconds(), TimeUnit.SECONDS)) {
            output.line("no container has started within " + FIRST_PODS.toSeconds() + " s");
        }
        try (KubernetesClient client = cluster.client("system:highlander")) {
            new TrainingRuns(client, config.namespace(), time).run(output);
        }
        try (KubernetesClient nodes = cluster.client("system:simulated-nodes")) {
            for (TrainingLoad load : ServiceLoader.load(TrainingLoad.class)) {
                load.run(cluster.kubeconfig(), nodes, Nodes.VERSION, output);
            }
        }
    }

    /** Terminates the pods gracefully. Call it before {@link #close}. */
    void stop() throws InterruptedException {
        stop(new CompletableFuture<>(), false);
    }

    /**
     * The same, but kills them when {@code forced} completes. The pods stay bound, and run again after the next start.
     *
     * @param upgrading whether to leave unguarded pods running, for the next process to adopt
     */
    void stop(CompletionStage<?> forced, boolean upgrading) throws InterruptedException {
        Optional<NodeAgent> agent = cluster.agent();
        agent.ifPresent(NodeAgent::prepareDrain);
        output.line(upgrading ? UPGRADING : STOPPING);
        published.close();
        controller.ifPresent(RunningController::close);
        processes.ifPresent(ChildProcesses::close);
        if (agent.isPresent() && upgrading) {
            Set<PodUid> locked = agent.get().podsWithLocks();
            agent.get().drainOnly(
                    pod -> pod.containers().containsKey(GuardedPod.AGENT) || locked.contains(pod.record().uid()),
                    output::line, forced);
        } else if (agent.isPresent()) {
            agent.get().drain(ShutdownGrace.UNLIMITED, output::line, forced);
        }
    }

    @Override
    public void close() {
        published.close();
        closing.close();
        output.line("stopped");
    }
}
