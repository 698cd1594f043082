package dev.highlander.app.up;

import dev.highlander.app.Version;
import dev.highlander.app.controller.OwnershipStore;
import dev.highlander.app.controller.OwnershipStores;
import dev.highlander.app.controller.RunningController;
import dev.highlander.app.controller.SingletonController;
import dev.highlander.app.internal.admission.LocalWebhook;
import dev.highlander.app.internal.deploy.LocalWorkloads;
import dev.highlander.app.internal.deploy.ReloadSocket;
import dev.highlander.app.internal.deploy.StartHold;
import dev.highlander.app.internal.deploy.WorkloadSupply;
import dev.highlander.app.internal.saved.SharedWorkloads;
import dev.highlander.app.internal.server.AcceptedConfig;
import dev.highlander.app.internal.server.RunningUp;
import dev.highlander.app.lifecycle.Closing;
import dev.highlander.app.lifecycle.Output;
import dev.highlander.app.lifecycle.Periodic;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.ShutdownGrace;
import dev.highlander.ownership.fence.FileFence;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.pipeline.notify.ServerProblem;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    /** The longest that the remaining components are delayed in favour of the first pods. */
    private static final Duration HEAD_START = Duration.ofMillis(700);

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

    private Running(Closing closing, TimeSource time, HighlanderConfig config, DataDirectory directory,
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
     * Starts the cluster and its controllers.
     *
     * @param ownFile whether the configuration is the user's, and not the quick start
     * @param controllers none, one in this process, or several as child processes
     */
    static Running start(LoadedConfig loaded, boolean ownFile, DataDirectory directory, ClusterOptions options,
            ControllerGroup controllers, Output output) throws IOException, InterruptedException {
        Closing closing = new Closing();
        try {
            return start(closing, loaded, ownFile, directory, options, controllers, output);
        } catch (IOException | InterruptedException | RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    private static Running start(Closing closing, LoadedConfig loaded, boolean ownFile,
            DataDirectory directory, ClusterOptions options, ControllerGroup group,
            Output output)
            throws IOException, InterruptedException {
        HighlanderConfig config = loaded.config();
        Optional<Path> file = loaded.file();
        int controllers = group.count();
        SystemTime time = closing.add("time", new SystemTime("up-timer"));
        InstantSource clock = InstantSource.system();
        // Unless the store is shared, the data directory's lock excludes other controllers, so an epoch counter in a
        // file is enough. It is read before the cluster's start-up saturates the CPU.
        Optional<OwnershipStore> own = options.storage().isShared() || controllers != 1 || group.usesConfiguredStore()
                ? Optional.empty()
                : Optional.of(closing.add("ownership",
                        OwnershipStores.inProcess(SingletonController.lease(config.tenant()),
                                FileFence.open(directory.resolve("epoch")), time)));
        StartHold hold = new StartHold(config.tenant(), time);
        if (controllers == 0) {
            hold.lift();
        }
        EmbeddedCluster cluster = closing.add("cluster",
                EmbeddedCluster.start(directory, options, hold::holds, time, clock));
        KubernetesClient client = closing.add("client", cluster.client("system:highlander"));

        if (!options.storage().isShared()) {
            FormerNodes.end(directory.path(), directory.resolve(FormerNodes.PARTS), Set.of(cluster.nodeName()),
                    () -> cluster.client("system:highlander"));
        }
        CountDownLatch firstPods = new CountDownLatch(1);
        Optional<RunningController> controller = Optional.empty();
        Optional<ChildProcesses> processes = Optional.empty();
        EventLines events = new EventLines(output, clock);
        if (controllers > 0) {
            closing.add("exits", events.watchExits(client));
        }
        if (controllers > 1) {
            closing.add("events", events.watchEvents(client));
            processes = Optional.of(closing.add("controllers", ChildProcesses.start(
                    new ControllerParts(config, file, cluster.kubeconfig(), group).of(directory.resolve("raft"),
                            closing.add("renewals", new Renewals(time)), clock),
                    directory.resolve("logs"), time, output)));
            closing.add("start hold", new ChildControllersHold(hold, config, client, time, clock));
        } else if (controllers == 1) {
            WorkloadSupply supply = options.storage().isShared() && cluster.agent().isPresent()
                    ? new SharedWorkloads(client,
                            new SharedWorkloads.Server(cluster.nodeName(), directory.path(), ownFile,
                                    ZoneId.systemDefault()),
                            loaded, time, clock)
                    : LocalWorkloads.creatingNamespaces(config, client);
            OwnershipStore store = own.orElseGet(
                    () -> closing.add("ownership",
                            group.usesConfiguredStore()
                                    ? OwnershipStores.open(config, () -> client, time, clock)
                                    : OwnershipStores.inCluster(config, client, time, clock)));
            controller = Optional.of(closing.add("controller", RunningController.start(
                    new RunningController.Place(client, true, store, cluster::trouble, !options.storage().isShared()),
                    config, time, clock, event -> {
                        // A reload is printed by follow().
                        if (!event.reason().startsWith("Configuration")) {
                            events.print(event);
                        }
                        if (event.reason().equals("Started")) {
                            firstPods.countDown();
                        }
                    }, said -> {
                        if (group.usesConfiguredStore()) {
                            output.leadership(clock.instant(), config.id() + " " + said);
                        }
                    }, events, supply)));
            controller.get().release(hold, time);
        }
        Shortages shortages = closing.add("shortages", Shortages.watch(directory.path(), time, clock));

        if (controller.isPresent() && cluster.agent().isPresent()) {
            RunningController running = controller.get();
            ClockOffsets clocks = new ClockOffsets(time, clock);
            running.runOnServer(cluster.nodeName(),
                    new ServerMaintenance(client, cluster.nodeName(), clocks, running::isPaused));
            if (options.storage().isShared()) {
                closing.add("clocks", clocks.watch(client, cluster.nodeName()));
                running.reportSharedStore(cluster::trouble, clocks::problem);
            }
        }

        if (controller.isPresent() && options.storage().isShared()) {
            controller.get().reportShortages(shortages::current);
            controller.get().reportMachine(() -> problems(Map.of(), cluster));
        } else if (controller.isPresent()) {
            controller.get().reportMachine(() -> problems(shortages.current(), cluster));
        }
        if (controller.isPresent() && options.endpoint().isPresent()) {
            InetAddress address = options.endpoint().get().getAddress();
            PeerServers peers = new PeerServers(client, cluster.nodeName(), address, PeerServers::connects);
            closing.add("peers", Periodic.start("peer-servers", PeerServers.PERIOD, time, peers::check));
            controller.get().reportPeers(peers::problem);
            controller.get().serveAsWitness(config.id(), cluster.nodeName(),
                    new InetSocketAddress(address, PeerServers.WITNESS_PORT), time);
        }
        if (controller.isPresent() && !config.workloads().isEmpty()) {
            // Start-up saturates the CPU, so let the user's pods go first.
            boolean _ = firstPods.await(HEAD_START.toMillis(), TimeUnit.MILLISECONDS);
        }
        if (controllers > 0) {
            cluster.use(closing.add("webhook",
                    new LocalWebhook(client, SingletonController.labelAdmission(config, true, client), time, clock)));
        }
        cluster.startShards();
        return new Running(closing, time, config, directory, cluster, controller, processes, file, output, firstPods);
    }

    /**
     * Reloads the configuration file when it changes. Controllers in child processes do that themselves.
     *
     * @param again rereads the file; throws {@link dev.highlander.app.UserError} if it is invalid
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
        Optional<String> console = controller.map(RunningController::consoleUrl);
        console.ifPresent(
                url -> published.add("address", new RunningUp(URI.create(url), file).publish(directory.path())));
        Hints hints = Hints.ofThisProcess();
        boolean hostOnly = !config.workloads().isEmpty()
                && controller.filter(RunningController::hasOnlyHostPrograms).isPresent();
        List<String> commands = new ArrayList<>(hostOnly ? List.of() : hints.kubectl(cluster.kubeconfig()));
        commands.addAll(console.map(url -> hints.console(url, config))
                .orElseGet(() -> List.of(processes.isPresent()
                        ? "# kill -9 the process that leads, and see another take over"
                        : hints.controller(file, cluster.kubeconfig()))));
        String banner = """
                Highlander %s: %s

                  console      %s
                  API server   %s  (Kubernetes %s)
                  kubeconfig   %s
                  nodes        %s
                  data         %s%s
                  workloads    %s

                Try, in another terminal in this directory:
                %s
                Ctrl-C stops everything. What happens:
                """.formatted(Version.text(),
                hostOnly ? "this server's jobs and workers" : "a cluster in one process, and its singletons",
                console.or(() -> processes.map(running -> ChildProcesses.aligned(running.table())))
                        .orElse("none, as there is no controller"),
                cluster.address(), KubernetesVersion.RELEASE,
                cluster.kubeconfig(), cluster.nodes(),
                directory.path(),
                directory.isTemporary() ? "  (gone when this ends)" : "", workloads(),
                String.join("\n", commands).indent(2));
        output.release(() -> output.line(banner));
    }

    private static Map<ServerProblem, String> problems(Map<ServerProblem, String> shortages, EmbeddedCluster cluster) {
        Map<ServerProblem, String> problems = new HashMap<>(shortages);
        cluster.lostChanges().ifPresent(cause -> problems.put(ServerProblem.CHANGES_LOST, cause));
        return problems;
    }

    private String workloads() {
        return controller.isEmpty() && processes.isEmpty()
                ? "none, as there is no controller"
                : config.workloads().size() + " from " + file.map(Path::toString).orElse("no file");
    }

    /** Waits until the first container runs, then puts the cluster through each {@link TrainingLoad}. */
    void exercise() throws IOException, InterruptedException {
        if (!firstPods.await(FIRST_PODS.toSeconds(), TimeUnit.SECONDS)) {
            output.line("no container has started within " + FIRST_PODS.toSeconds() + " s");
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
            agent.get().drainOnly(pod -> pod.containers().containsKey(GuardedPod.AGENT), output::line, forced);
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
