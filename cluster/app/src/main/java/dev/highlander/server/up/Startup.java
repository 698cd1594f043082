package dev.highlander.server.up;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.Periodic;
import dev.highlander.app.cli.data.LocalServer;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.RunningController;
import dev.highlander.app.controller.SingletonController;
import dev.highlander.app.controller.admission.LocalWebhook;
import dev.highlander.app.controller.config.LocalWorkloads;
import dev.highlander.app.controller.config.StartHold;
import dev.highlander.app.controller.config.WorkloadSupply;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.ServerControl;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.server.keys.Renewals;
import dev.highlander.server.processes.ChildControllersHold;
import dev.highlander.server.processes.ChildProcesses;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.processes.ControllerParts;
import dev.highlander.server.saved.SharedWorkloads;
import dev.highlander.server.servers.ClockOffsets;
import dev.highlander.server.servers.FormerNodes;
import dev.highlander.server.servers.PeerServers;
import dev.highlander.server.servers.ServerMaintenance;
import dev.highlander.server.servers.Shortages;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.server.store.EpochFile;
import dev.highlander.workloads.report.notify.ServerProblem;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One start of {@code up}. Each mode is a list of steps. A step adds what it starts to {@code closing}, so the parts
 * close in the reverse order, also after a failed start.
 */
final class Startup {
    private static final Logger LOG = LoggerFactory.getLogger(Startup.class);
    private static final String USER = "system:highlander";
    /** The longest that the remaining components are delayed in favour of the first pods. */
    private static final Duration HEAD_START = Duration.ofMillis(700);
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(1);

    private final Closing closing;
    private final LoadedConfig loaded;
    private final HighlanderConfig config;
    private final boolean ownFile;
    private final DataDirectory directory;
    private final ClusterOptions options;
    private final ControllerGroup group;
    private final Output output;
    private final TimeSource time;
    private final InstantSource clock = InstantSource.system();
    private final CountDownLatch firstPods = new CountDownLatch(1);

    /** The started cluster, the client that {@code up} uses in it, and the hold on the pods of its node. */
    private record Cluster(EmbeddedCluster embedded, KubernetesClient client, StartHold hold) {}

    /** {@link Running#start} describes the parameters. */
    Startup(Closing closing, LoadedConfig loaded, boolean ownFile, DataDirectory directory, ClusterOptions options,
            ControllerGroup group, Output output) {
        this.closing = closing;
        this.loaded = loaded;
        this.config = loaded.config();
        this.ownFile = ownFile;
        this.directory = directory;
        this.options = options;
        this.group = group;
        this.output = output;
        this.time = closing.add("time", new SystemTime("up-timer"));
    }

    Running run() throws IOException, InterruptedException {
        if (group.count() == 0) {
            return startWithoutController();
        }
        if (group.count() > 1) {
            return startWithChildProcesses();
        }
        return options.storage().isShared() ? startOnSharedStore() : startOneServer();
    }

    /** A server with a store of its own, and the controller in this process. */
    private Running startOneServer() throws IOException, InterruptedException {
        Optional<OwnershipStore> epochFile = openEpochFile();
        Cluster cluster = startCluster();
        endFormerNodes(cluster);
        EventLines events = printExits(cluster);
        WorkloadSupply workloads = LocalWorkloads.creatingNamespaces(config, cluster.client());
        OwnershipStore leases = epochFile.orElseGet(() -> openLeaseStore(cluster));
        RunningController controller = startController(cluster, leases, workloads, events);
        Shortages shortages = watchShortages();
        controller.runOn(singleServer(cluster, controller, shortages), time);
        awaitFirstPods();
        startWebhook(cluster);
        cluster.embedded().startShards();
        return running(cluster, Optional.of(controller), Optional.empty());
    }

    /** One of several servers that share a database, each with its controller in its own process. */
    private Running startOnSharedStore() throws IOException, InterruptedException {
        Cluster cluster = startCluster();
        EventLines events = printExits(cluster);
        WorkloadSupply workloads = sharedWorkloads(cluster);
        OwnershipStore leases = openLeaseStore(cluster);
        RunningController controller = startController(cluster, leases, workloads, events);
        Shortages shortages = watchShortages();
        ClockOffsets clocks = watchClocks(cluster);
        Optional<LocalServer.Peers> peers = watchPeers(cluster);
        controller.runOn(sharingServer(cluster, controller, shortages, clocks, peers), time);
        awaitFirstPods();
        startWebhook(cluster);
        cluster.embedded().startShards();
        return running(cluster, Optional.of(controller), Optional.empty());
    }

    /** {@code --controllers 2} or more, which {@link UpCommand} refuses with a shared store. */
    private Running startWithChildProcesses() throws IOException, InterruptedException {
        Cluster cluster = startCluster();
        endFormerNodes(cluster);
        EventLines events = printExits(cluster);
        closing.add("events", events.watchEvents());
        ChildProcesses controllers = startChildControllers(cluster);
        closing.add("start hold", new ChildControllersHold(cluster.hold(), config, cluster.client(), time, clock));
        watchShortages();
        startWebhook(cluster);
        cluster.embedded().startShards();
        return running(cluster, Optional.empty(), Optional.of(controllers));
    }

    /** {@code --controllers 0}: only the cluster, on any store. */
    private Running startWithoutController() throws IOException, InterruptedException {
        Cluster cluster = startCluster();
        if (!options.storage().isShared()) {
            endFormerNodes(cluster);
        }
        watchShortages();
        cluster.embedded().startShards();
        return running(cluster, Optional.empty(), Optional.empty());
    }

    /**
     * On one server, the data directory's lock excludes other controllers, so an epoch counter in a file is enough. It is
     * read before the cluster's start-up saturates the CPU.
     *
     * @return empty if flags ask for another lease store
     */
    private Optional<OwnershipStore> openEpochFile() throws IOException {
        if (group.usesConfiguredStore()) {
            return Optional.empty();
        }
        return Optional.of(closing.add("ownership", OwnershipStores.inProcess(
                OwnershipStores.leaderLease(config.tenant()), EpochFile.open(directory.path()), time)));
    }

    private Cluster startCluster() throws IOException, InterruptedException {
        StartHold hold = new StartHold(config.tenant(), time);
        if (group.count() == 0) {
            // No controller would release it.
            hold.lift();
        }
        EmbeddedCluster embedded = closing.add("cluster",
                EmbeddedCluster.start(directory, options, hold::holds, time, clock));
        awaitReportedEnds(embedded);
        return new Cluster(embedded, closing.add("client", embedded.client(USER)), hold);
    }

    /** A controller would take the statuses from before a crash for current, and call dead programs healthy. */
    private static void awaitReportedEnds(EmbeddedCluster cluster) throws InterruptedException {
        NodeAgent agent = cluster.agent().orElse(null);
        // While the store refuses writes, the controller reports every status as unknown.
        if (agent != null && !agent.awaitReportedEnds(REPORT_TIMEOUT, () -> cluster.trouble().isPresent())) {
            LOG.warn(
                    "cannot record yet which programs have ended while this server was down; statuses may be outdated");
        }
    }

    private void endFormerNodes(Cluster cluster) throws IOException, InterruptedException {
        FormerNodes.end(directory.path(), directory.resolve(FormerNodes.PARTS), Set.of(cluster.embedded().nodeName()),
                () -> cluster.embedded().client(USER));
    }

    private EventLines printExits(Cluster cluster) {
        EventLines events = closing.add("event lines", new EventLines(cluster.client(), output, clock));
        events.watchExits();
        return events;
    }

    /** The workloads that are saved in the store. With simulated nodes there is no server to save them, so the files apply. */
    private WorkloadSupply sharedWorkloads(Cluster cluster) {
        if (cluster.embedded().agent().isEmpty()) {
            return LocalWorkloads.creatingNamespaces(config, cluster.client());
        }
        SharedWorkloads.Server server = new SharedWorkloads.Server(cluster.embedded().nodeName(), directory.path(),
                ownFile, ZoneId.systemDefault());
        return new SharedWorkloads(cluster.client(), server, loaded, time, clock);
    }

    /** The lease store that flags ask for, or else a Lease in the cluster. */
    private OwnershipStore openLeaseStore(Cluster cluster) {
        return closing.add("ownership", group.usesConfiguredStore()
                ? OwnershipStores.open(config, cluster::client, time, clock)
                : OwnershipStores.inCluster(config, cluster.client(), time, clock));
    }

    private RunningController startController(Cluster cluster, OwnershipStore leases, WorkloadSupply workloads,
            EventLines events) {
        RunningController.Place place = new RunningController.Place(cluster.client(), true, leases,
                cluster.embedded()::trouble, !options.storage().isShared());
        RunningController controller = closing.add("controller", RunningController.start(place, config, time, clock,
                event -> onEvent(event, events), this::onLeadershipChange, events, workloads, cluster.hold()));
        controller.keepRemovedJobs(options.containers().logs().maxAge());
        return controller;
    }

    private void onEvent(EventView event, EventLines events) {
        // A reload is printed by Running.follow().
        if (!event.reason().startsWith("Configuration")) {
            events.print(event);
        }
        if (event.reason().equals("Started")) {
            firstPods.countDown();
        }
    }

    private void onLeadershipChange(String change) {
        if (group.usesConfiguredStore()) {
            output.leadership(clock.instant(), config.id() + " " + change);
        }
    }

    private ChildProcesses startChildControllers(Cluster cluster) throws IOException {
        ControllerParts parts = new ControllerParts(config, loaded.file(), cluster.embedded().kubeconfig(), group);
        Renewals renewals = closing.add("renewals", new Renewals(time));
        return closing.add("controllers", ChildProcesses.start(parts.of(directory.resolve("raft"), renewals, clock),
                directory.resolve("logs"), time, output));
    }

    private Shortages watchShortages() {
        return closing.add("shortages", Shortages.watch(directory.path(), time, clock));
    }

    private ClockOffsets watchClocks(Cluster cluster) {
        ClockOffsets clocks = new ClockOffsets(time, clock);
        if (cluster.embedded().agent().isPresent()) {
            closing.add("clocks", clocks.watch(cluster.client(), cluster.embedded().nodeName()));
        }
        return clocks;
    }

    /** Empty if this server has no address at which the others reach it. */
    private Optional<LocalServer.Peers> watchPeers(Cluster cluster) {
        if (options.endpoint().isEmpty()) {
            return Optional.empty();
        }
        InetAddress address = options.endpoint().get().getAddress();
        PeerServers peers = new PeerServers(cluster.client(), cluster.embedded().nodeName(), address,
                PeerServers::connects);
        closing.add("peers", Periodic.start("peer-servers", PeerServers.PERIOD, time, peers::check));
        return Optional.of(
                new LocalServer.Peers(peers::problem, new InetSocketAddress(address, PeerServers.WITNESS_PORT)));
    }

    private LocalServer singleServer(Cluster cluster, RunningController controller, Shortages shortages) {
        EmbeddedCluster embedded = cluster.embedded();
        return new LocalServer(embedded.nodeName(), serverControl(cluster, controller, new ClockOffsets(time, clock)),
                () -> withLostChanges(shortages.current(), embedded), Optional.empty());
    }

    private static LocalServer sharingServer(Cluster cluster, RunningController controller, Shortages shortages,
            ClockOffsets clocks, Optional<LocalServer.Peers> peers) {
        EmbeddedCluster embedded = cluster.embedded();
        return new LocalServer(embedded.nodeName(), serverControl(cluster, controller, clocks),
                () -> withLostChanges(Map.of(), embedded),
                Optional.of(
                        new LocalServer.SharedStore(shortages::current, embedded::trouble, clocks::problem, peers)));
    }

    /** Empty if the nodes are simulated. */
    private static Optional<ServerControl> serverControl(Cluster cluster, RunningController controller,
            ClockOffsets clocks) {
        if (cluster.embedded().agent().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new ServerMaintenance(cluster.client(), cluster.embedded().nodeName(), clocks, controller::isPaused));
    }

    private static Map<ServerProblem, String> withLostChanges(Map<ServerProblem, String> others,
            EmbeddedCluster cluster) {
        Map<ServerProblem, String> problems = new HashMap<>(others);
        cluster.lostChanges().ifPresent(cause -> problems.put(ServerProblem.CHANGES_LOST, cause));
        return problems;
    }

    /** Start-up saturates the CPU, so this lets the user's pods go first. */
    private void awaitFirstPods() throws InterruptedException {
        if (!config.workloads().isEmpty()) {
            boolean _ = firstPods.await(HEAD_START.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void startWebhook(Cluster cluster) throws IOException {
        KubernetesClient client = cluster.client();
        cluster.embedded().use(closing.add("webhook",
                new LocalWebhook(client, SingletonController.labelAdmission(config, true, client), time, clock)));
    }

    private Running running(Cluster cluster, Optional<RunningController> controller,
            Optional<ChildProcesses> processes) {
        return new Running(closing, time, config, directory, cluster.embedded(), controller, processes, loaded.file(),
                output, firstPods);
    }
}
