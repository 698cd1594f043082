package dev.highlander.app.controller;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Hangup;
import dev.highlander.app.cli.Periodic;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.LocalServer;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.controller.config.ConfigurationWatch;
import dev.highlander.app.controller.config.LocalWorkloads;
import dev.highlander.app.controller.config.MismatchWatch;
import dev.highlander.app.controller.config.ReloadHandler;
import dev.highlander.app.controller.config.ReloadSocket;
import dev.highlander.app.controller.config.StartHold;
import dev.highlander.app.controller.config.WorkloadSupply;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.app.controller.console.ControllerOrders;
import dev.highlander.app.controller.console.StoredSignOuts;
import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.app.controller.notify.Notifications;
import dev.highlander.app.controller.shards.ShardWatch;
import dev.highlander.console.Console;
import dev.highlander.console.ConsoleSettings;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.EventView;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.report.notify.ServerProblem;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ExitCode;

/** A running singleton controller, with its console and its watch of the cluster's events. */
public final class RunningController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningController.class);
    private static final Duration SIGN_OUT_PERIOD = Duration.ofSeconds(2);
    private static final Duration DRAIN_PERIOD = Duration.ofSeconds(2);

    private final String id;
    private final Closing closing;
    /** Resources that are closed last, so that they do not delay the hand-over. */
    private final Closing afterHandOver;
    private final KubernetesClient client;
    private final SingletonController controller;
    private final ControllerView view;
    private final Console console;
    private final String consoleUrl;
    private final Notifications notifications;
    private final ServerProblems problems;
    private final WorkloadSupply supply;
    /** Null unless it runs on one of several servers. */
    private volatile @Nullable ServerStandbys serverStandbys;
    private volatile Optional<MismatchWatch> mismatches = Optional.empty();
    private volatile ReloadSocket.Handler reloads = _ -> ReloadSocket.Response.failure(ExitCode.USAGE,
            "up has read its configuration from a pipe, which cannot be reloaded; start it with a file");

    private RunningController(String id, Closing closing, Closing afterHandOver, KubernetesClient client,
            SingletonController controller,
            ControllerView view, Console console, String consoleUrl, Notifications notifications,
            ServerProblems problems, WorkloadSupply supply) {
        this.id = id;
        this.closing = closing;
        this.afterHandOver = afterHandOver;
        this.client = client;
        this.controller = controller;
        this.view = view;
        this.console = console;
        this.consoleUrl = consoleUrl;
        this.notifications = notifications;
        this.problems = problems;
        this.supply = supply;
    }

    /**
     * A controller's cluster and lease store.
     *
     * @param client the cluster's client; the caller closes it
     * @param alone whether it runs in {@code up}, so that its tenant is the only one in the cluster
     * @param store the lease store; the caller closes it
     * @param trouble a known problem of the cluster; must not block
     * @param singleServer whether the cluster is one {@code up} with a store of its own
     */
    public record Place(KubernetesClient client, boolean alone, OwnershipStore store,
            Supplier<Optional<String>> trouble, boolean singleServer) {

        /** In a cluster that may have several machines. */
        public Place(KubernetesClient client, boolean alone, OwnershipStore store, Supplier<Optional<String>> trouble) {
            this(client, alone, store, trouble, false);
        }
    }

    /**
     * Starts the controller and its console. After a failure, it closes the parts that have started.
     *
     * @param events receives the cluster's new events; must not block
     * @param leadership receives a line for each change of leadership; must not block
     * @throws UserError if the console's port is taken, or a token or certificate file is unusable
     */
    public static RunningController start(Place place, HighlanderConfig config, TimeSource time, InstantSource clock,
            Consumer<EventView> events, Consumer<String> leadership) {
        return start(place, config, time, clock, events, leadership, new WorkloadListener() {});
    }

    /** The same, and offers warnings about workloads to {@link WorkloadListener#showWarning} before they are logged. */
    public static RunningController start(Place place, HighlanderConfig config, TimeSource time, InstantSource clock,
            Consumer<EventView> events, Consumer<String> leadership, WorkloadListener warnings) {
        return start(place, config, time, clock, events, leadership, warnings, LocalWorkloads.of(config));
    }

    /** The same, with the workloads of a supply instead of those in {@code config}. */
    public static RunningController start(Place place, HighlanderConfig config, TimeSource time, InstantSource clock,
            Consumer<EventView> events, Consumer<String> leadership, WorkloadListener warnings, WorkloadSupply supply) {
        Closing closing = new Closing();
        try {
            return start(closing, place, config, time, clock, events, leadership, warnings, supply);
        } catch (RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    /** The same, and lets the pods of {@code hold} start as the workloads are applied to them. */
    public static RunningController start(Place place, HighlanderConfig config, TimeSource time, InstantSource clock,
            Consumer<EventView> events, Consumer<String> leadership, WorkloadListener warnings, WorkloadSupply supply,
            StartHold hold) {
        RunningController controller = start(place, config, time, clock, events, leadership, warnings, supply);
        controller.release(hold, time);
        return controller;
    }

    private static RunningController start(Closing closing, Place place, HighlanderConfig config, TimeSource time,
            InstantSource clock, Consumer<EventView> events, Consumer<String> leadership, WorkloadListener warnings,
            WorkloadSupply supply) {
        Closing afterHandOver = closing.add("after-hand-over", new Closing());
        HighlanderMetrics metrics = new HighlanderMetrics(place.store().type() == StorageType.REDIS);
        ConfiguredCertificate.exportExpiry(ConfiguredCertificate.of(config), metrics.registry());
        // The console starts after the components that notify it, so this listener is set later.
        AtomicReference<Runnable> changed = new AtomicReference<>(() -> {});
        closing.add("workload-supply", (AutoCloseable) supply::disconnect);
        SingletonController controller = closing.add("controller", SingletonController.start(config,
                place.alone() || config.allNamespaces(), place.singleServer(), place.client(), place.store(), time,
                clock, metrics,
                leadership, () -> changed.get().run(), warnings, supply));
        RecentEvents recent = closing.add("events", new RecentEvents(place.client(), clock,
                place.alone() ? RecentEvents.Scope.ALL : RecentEvents.Scope.of(controller.workloads()), event -> {
                    events.accept(event);
                    changed.get().run();
                }));
        ShardWatch shards = closing.add("shards",
                new ShardWatch(place.client(), config.namespace(), clock, () -> changed.get().run()));
        ControllerView view = new ControllerView(config, controller, recent, shards, place.trouble(), clock);
        view.whyNotLead(supply::whyNotLead);
        view.serverStarting(place.alone());
        ConsoleSettings settings = ConsoleEntrance.settings(config, new StoredSignOuts(place.client(),
                config.namespace(), config.tenant(), place.singleServer() ? Optional::empty : place.trouble()), clock);
        if (settings.access().isGuarded()) {
            closing.add("sign-outs", Periodic.startNow("sign-outs", SIGN_OUT_PERIOD, time, settings.access()::sync));
        }
        Console console = closing.add("console",
                console(config, settings, view, new ControllerOrders(controller.workloads()), metrics, clock));
        changed.set(console::changed);
        closing.add("unserved-resources", Periodic.start("unserved-resources", UnservedResources.PERIOD, time,
                new UnservedResources(place.client(), config.tenant(), config.namespace(),
                        () -> controller.ownership().isPresent()
                                ? controller.workloads().queries().foreignResources()
                                : List.of(),
                        time, clock)));
        String consoleUrl = ConsoleEntrance.url(config.console(), console.port());
        ServerProblems problems = new ServerProblems(config.id(), view::configuration);
        Notifications notifications = closing.add("notifications", new Notifications(config, consoleUrl,
                sender -> controller.workloads().tasks().sendNotifications(sender, problems.current()),
                metrics.registry(),
                time, clock));
        notifications.configure(config.notifications());
        closing.add("verdicts",
                Periodic.start("verdicts", Duration.ofSeconds(5), time,
                        controller.workloads().tasks()::refreshVerdicts));
        closing.add("election-permissions",
                Periodic.start("election-permissions", Duration.ofSeconds(1), time, logDenials(controller)));
        return new RunningController(config.id(), closing, afterHandOver, place.client(), controller, view, console,
                consoleUrl, notifications, problems, supply);
    }

    /** The elector logs a denied request like an unreachable store. This adds the missing RBAC rule. */
    private static Runnable logDenials(SingletonController controller) {
        Set<MissingPermission> logged = ConcurrentHashMap.newKeySet();
        return () -> {
            if (controller.ownership().isPresent() && controller.election().trouble() == null) {
                logged.clear();
            }
            Optional.ofNullable(controller.election().trouble()).flatMap(MissingPermission::in).filter(logged::add)
                    .ifPresent(denied -> LOG.warn("cannot lead: {}", denied));
        };
    }

    private static Console console(HighlanderConfig config, ConsoleSettings settings, ControllerView view,
            ControllerOrders orders,
            HighlanderMetrics metrics, InstantSource clock) {
        try {
            return Console.start(settings, view, view, orders, metrics, clock);
        } catch (IOException e) {
            throw new UserError(e.getMessage() + "; choose another port with --port"
                    + (config.metrics().port().isPresent() ? ", or with HIGHLANDER_METRICS_PORT" : ""));
        }
    }

    /**
     * Reloads the configuration when its file changes or appears in a default location, and on SIGHUP. Also starts
     * comparing its workloads with those of the tenant's other controllers.
     *
     * @param again reloads the configuration; throws {@link UserError} if it is invalid
     * @param announce receives a line with the result of each reload; must not block
     */
    public void follow(LoadedConfig loaded, Supplier<LoadedConfig> again, TimeSource time, InstantSource clock,
            Consumer<String> announce) {
        follow(loaded, again, _ -> {}, time, clock, announce);
    }

    /** The same, and passes each reloaded configuration to {@code accepted} before it is applied. */
    public void follow(LoadedConfig loaded, Supplier<LoadedConfig> again, Consumer<LoadedConfig> accepted,
            TimeSource time,
            InstantSource clock, Consumer<String> announce) {
        HighlanderConfig config = loaded.config();
        Events events = closing.add("configuration-events", new Events(client, "k8-highlander", null, clock, time));
        Supplier<LoadedConfig> followed = () -> loaded;
        // A pipe can be read only once.
        if (loaded.file().filter(file -> Files.exists(file) && !Files.isRegularFile(file)).isEmpty()) {
            ConfigurationWatch watch = closing.add("configuration", ConfigurationWatch.start(loaded,
                    new ConfigurationWatch.Source(Configuration::locate, again), time, clock,
                    reloaded -> {
                        supply.check(reloaded);
                        accepted.accept(reloaded);
                        apply(reloaded);
                    },
                    announce.andThen(line -> {
                        boolean refused = view.configuration().filter(shown -> !shown.refused().isEmpty()).isPresent();
                        record(events, config, refused, refused ? "ConfigurationRefused" : "ConfigurationFollowed",
                                line);
                    })));
            view.configuration(watch::view);
            view.filesNotInForce(() -> watch.pendingRemoval().or(supply::mismatch));
            reloads = new ReloadHandler(watch, supply, this::leaderHasSameFiles, controller.workloads(), time);
            watch.refuseIfInvalid();
            Hangup.reloads(watch::reload);
            followed = watch::followed;
        }
        if (controller.store().type() != StorageType.MEMORY) {
            MismatchWatch peers = afterHandOver.add("configuration-mismatch",
                    new MismatchWatch(client, followed, () -> supply.savedFiles().isPresent(), time, mismatch -> {
                        view.configMismatch(mismatch);
                        String line = mismatch
                                .orElse("no controller of the tenant has a different configuration file any more");
                        announce.accept(line);
                        record(events, config, mismatch.isPresent(),
                                mismatch.isPresent() ? "ConfigurationMismatch" : "ConfigurationMatches", line);
                    }));
            mismatches = Optional.of(peers);
            PeerControllers standbys = afterHandOver.add("standbys",
                    new PeerControllers(client, config.tenant(), config.id(), peers::registered));
            ServerStandbys servers = serverStandbys;
            view.standbys(servers == null ? standbys::list : () -> servers.list(peers.registered()));
            controller.trackControllers(standbys::pods);
            closing.add("controller-spread", Periodic.start("controller-spread", ControllerSpread.PERIOD, time,
                    new ControllerSpread(client, config.id(), standbys::pods,
                            () -> controller.ownership().isPresent()
                                    && !controller.workloads().queries().hasSilentHolder(),
                            time, clock)));
        }
    }

    private void apply(LoadedConfig reloaded) {
        notifications.configure(reloaded.config().notifications());
        supply.accept(reloaded);
    }

    private boolean leaderHasSameFiles() {
        String leader = controller.leader().orElse("");
        return controller.ownership().isPresent() || mismatches.filter(peers -> peers.agreesWith(leader)).isPresent();
    }

    /** Serves {@code highlander reload} on a socket, after {@link #follow}. A failure is only logged: programs must also run with a full disk. */
    public void serveReloads(Path socket) {
        try {
            closing.add("reload", ReloadSocket.listen(socket, reloads));
        } catch (IOException e) {
            LOG.warn("cannot serve `highlander reload`, so use SIGHUP socket=\"{}\" error=\"{}\"", socket,
                    e.toString());
        }
    }

    /** Lets the node's pods start as the workloads in force are applied to them. */
    private void release(StartHold hold, TimeSource time) {
        closing.add("start-hold", Periodic.until("start-hold", StartHold.PERIOD, time, () -> {
            if (supply.isKnown() && anotherLeadsDifferently()) {
                hold.lift();
            } else if (supply.isKnown()) {
                hold.update(controller.workloads());
            }
            return hold.isOver();
        }));
    }

    /** Whether another server leads with files or settings of its own, so that this one cannot tell which pods are current. */
    private boolean anotherLeadsDifferently() {
        boolean shared = supply.savedFiles().isPresent() && supply.hasCommonSettings();
        return !shared && controller.leader().filter(leader -> !leader.equals(id)).isPresent();
    }

    /**
     * Ties the controller to the server of its {@code up}: it shows and notifies that server's problems, and is a witness
     * if the server has peers. Call it once, before {@link #follow}.
     */
    public void runOn(LocalServer server, TimeSource time) {
        if (server.control().isPresent()) {
            notifications.nameServer(server.name());
            view.servers(server.control().get());
            closing.add("drains", Periodic.start("drains", DRAIN_PERIOD, time, () -> {
                // Only a controller that has synced knows which workloads are paused.
                if (controller.ownership().isPresent() && controller.workloads().queries().synced()) {
                    server.control().get().continueDrains();
                }
            }));
        }
        view.serverStarting(false);
        problems.include(server.problems());
        if (server.sharedStore().isEmpty()) {
            return;
        }
        LocalServer.SharedStore shared = server.sharedStore().get();
        if (server.control().isPresent()) {
            ServerStandbys standbys = afterHandOver.add("server-standbys",
                    new ServerStandbys(client, id, server.name()));
            serverStandbys = standbys;
            closing.add("controller-id",
                    Periodic.start("controller-id", Duration.ofSeconds(1), time, standbys::announce));
            notifications.watchDatabase(shared.outage());
            view.clockProblem(shared.clockSkew());
            problems.include(ServerProblem.CLOCK_SKEW, shared.clockSkew());
            problems.include(ServerProblem.CONFIG_MISMATCH, view::configMismatch);
        }
        notifications.watchShortages(shared.shortages());
        if (shared.peers().isPresent()) {
            var peers = shared.peers().get();
            view.peerProblem(peers.problem());
            problems.include(ServerProblem.SERVER_UNREACHABLE, peers.problem());
            openWitnessPort(id,
                    () -> new WitnessPort.Location(Optional.empty(), server.name(), "", peers.witnessAddress()), time);
        }
    }

    /** Sets how long the history of a job that has left the config file is kept. */
    public void keepRemovedJobs(Duration duration) {
        controller.workloads().options().keepRemovedJobs(duration);
    }

    /** Whether it runs on a server, and no workload is a container. */
    public boolean hasOnlyHostPrograms() {
        return view.hostOnlyNamespaces().isPresent();
    }

    /** Whether a workload is paused, by itself or with its tenant. */
    public boolean isPaused(WorkloadKey key) {
        return view.tenantPause().isPresent() || view.workloadPauses().containsKey(WorkloadDetails.name(key));
    }

    /** Makes it a witness outside the API server's process, where it finds its node and address itself. */
    void serveAsWitness(String id, TimeSource time) {
        openWitnessPort(id, () -> WitnessPort.locate(id, client), time);
    }

    private void openWitnessPort(String id, WitnessPort.Locator locator, TimeSource time) {
        WitnessPort port = afterHandOver.add("witness",
                new WitnessPort(id, locator, controller.workloads().tasks()::serveAsWitness, time));
        controller.afterHandOver(() -> port.retire().join());
        port.open();
    }

    /**
     * Records an event about the config file. It goes on the tenant's fence, because the file is not a Kubernetes
     * object.
     */
    private void record(Events events, HighlanderConfig config, boolean warning, String reason, String line) {
        ObjectReference fence = new ObjectReferenceBuilder().withApiVersion("v1").withKind("ConfigMap")
                .withNamespace(config.namespace()).withName(KubernetesFence.name(config.tenant())).build();
        events.record(fence, warning ? Events.Type.WARNING : Events.Type.NORMAL, reason, config.id() + ": " + line);
        console.changed();
    }

    /** The console's URL, with a trailing slash. */
    public String consoleUrl() {
        return consoleUrl;
    }

    /** Why this controller is not ready; empty if it is. */
    public Optional<String> trouble() {
        return Optional.of(view.controller().lastError()).filter(text -> !text.isEmpty());
    }

    /**
     * Waits until a leader is known, up to a timeout.
     *
     * @return the leader's id; empty if nobody is known to lead after that time
     */
    public Optional<String> awaitLeader(Duration longest) throws InterruptedException {
        return controller.awaitLeader(longest);
    }

    /** Hands leadership over, if this controller has it, and stops; the workloads keep running. Idempotent. */
    @Override
    public void close() {
        closing.close();
    }
}
