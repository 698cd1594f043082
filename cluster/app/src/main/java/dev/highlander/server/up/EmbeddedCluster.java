package dev.highlander.server.up;

import dev.highlander.app.Main;
import dev.highlander.app.cli.Aside;
import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.ComponentLeases;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.HeapLimit;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Version;
import dev.highlander.app.connect.ElectedPart;
import dev.highlander.app.controller.Definitions;
import dev.highlander.app.controller.admission.LocalWebhook;
import dev.highlander.app.shards.ShardMetrics;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.aggregation.FrontProxy;
import dev.highlander.controlplane.apiserver.health.HealthChecks;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.metrics.StoreMetrics;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.apiserver.streams.NodeDoor;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.controllers.defaults.ApiServiceController;
import dev.highlander.controlplane.controllers.volume.LocalVolumes;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.scheduler.Scheduler;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.reconcile.informer.DeferredReaders;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.server.keys.ClusterKeys;
import dev.highlander.server.node.AllNodes;
import dev.highlander.server.node.LocalNodes;
import dev.highlander.server.node.NodeLocks;
import dev.highlander.server.node.Runtimes;
import dev.highlander.server.processes.InheritedFlags;
import dev.highlander.server.saved.JoinCheck;
import dev.highlander.server.saved.ServerReports;
import dev.highlander.server.servers.NodeClaims;
import dev.highlander.server.servers.NodeName;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.server.store.LossRecord;
import dev.highlander.server.store.LostChanges;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Kubernetes cluster in this JVM: store, API server, controllers, scheduler and nodes. */
final class EmbeddedCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);
    /** The heap divisor for the history that watches and old views may request. */
    private static final int HISTORY_HEAP_DIVISOR = 12;
    /** The heap divisor for the bodies of requests in flight. */
    private static final int REQUESTS_HEAP_DIVISOR = 8;

    /** Delays the garbage collector, whose watches on every resource would slow down the first pods. */
    private static final Duration GC_START_DELAY = Duration.ofSeconds(1);

    /** Workers are processes of this build. */
    private static final ManagerSettings SHARDS = new ManagerSettings("highlander", workerCommand(),
            ManagerSettings.DEFAULT.gathering());

    private final Closing closing;
    private final Store store;
    private final ApiServer api;
    private final LocalClients clients;
    private final HttpServer server;
    private final Nodes nodes;
    private final Path kubeconfig;
    private final Parts parts;
    private final PrometheusRegistry metrics;

    private EmbeddedCluster(Closing closing, Store store, ApiServer api, LocalClients clients, HttpServer server,
            Nodes nodes,
            Path kubeconfig, Parts parts, PrometheusRegistry metrics) {
        this.closing = closing;
        this.store = store;
        this.api = api;
        this.clients = clients;
        this.server = server;
        this.nodes = nodes;
        this.kubeconfig = kubeconfig;
        this.parts = parts;
        this.metrics = metrics;
    }

    /**
     * Starts all components. After a failure, those already started are closed.
     *
     * @param held the pods that this host's node must not start yet
     * @throws UserError if the port is in use or the directory is unusable
     */
    static EmbeddedCluster start(DataDirectory directory, ClusterOptions options, Predicate<Pod> held, TimeSource time,
            InstantSource clock)
            throws IOException, InterruptedException {
        Closing closing = new Closing();
        try {
            return start(closing, directory, options, held, time, clock);
        } catch (StoreException e) {
            closing.close();
            throw new UserError(e.getMessage() == null ? e.toString() : e.getMessage());
        } catch (IOException | InterruptedException | RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    private static List<String> workerCommand() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(InheritedFlags.get());
        // A worker stores little more than object names.
        command.addAll(
                List.of("-Xms16m", "-Xmx192m", "-cp", System.getProperty("java.class.path"), Main.class.getName(),
                        "shards", "worker"));
        return command;
    }

    /** Limits the history to a fraction of a typical heap, leaving the rest for current objects. */
    static StoreOptions storeOptions(long heap) {
        StoreOptions defaults = StoreOptions.defaults();
        long part = Math.min(heap, HeapLimit.USUAL_CLUSTER_HEAP) / HISTORY_HEAP_DIVISOR;
        return defaults.keeping(defaults.keepEvents(), Math.min(defaults.keepBytes(), part), defaults.keepFor());
    }

    /** Runs independent steps in parallel, to start faster. */
    private static EmbeddedCluster start(Closing closing, DataDirectory directory, ClusterOptions options,
            Predicate<Pod> held, TimeSource time, InstantSource clock) throws IOException, InterruptedException {
        NodeLocks locks = closing.add("leases", new NodeLocks(directory.resolve("node"), time, clock));
        try (Aside aside = new Aside()) {
            Future<ContainerRuntime> runtime = aside.begin(
                    () -> closing.add("runtime",
                            new Runtimes(directory.resolve("node"), System.getenv(), clock)
                                    .open(options.containers())));
            List<String> addresses = new ArrayList<>(List.of(options.services().apiServer()));
            options.endpoint().ifPresent(endpoint -> addresses.add(endpoint.getHostString()));
            Future<ClusterPki> keys = aside.begin(() -> ClusterPki.open(directory.resolve("pki"), addresses, clock));
            PrometheusRegistry metrics = new PrometheusRegistry();
            StoreOptions limits = storeOptions(Runtime.getRuntime().maxMemory()).observedBy(new StoreMetrics(metrics));
            // The name is chosen by what the store holds.
            AtomicReference<String> chosenName = new AtomicReference<>("");
            Store store = closing.add("store",
                    options.storage().open(directory, limits, new LostChanges(chosenName::get, clock)));
            LocalNodes reachable = new LocalNodes(clock);
            ClusterPki pki = Aside.of(keys);
            ClusterKeys.of(pki).bind(store, directory.resolve("pki"), options.replaceKeys());
            AllNodes allNodes = closing.add("node connections", new AllNodes(reachable, pki));
            ApiServer api = closing.add("API server", ApiServer.over(store,
                    options(pki, options.services(), allNodes, metrics, time, clock)
                            .withStorageQuota(options.storageQuota())));
            closing.add("policy status", api.checkPolicies());

            // Detect a port conflict before any pod runs.
            HttpServer server = closing.add("https",
                    listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), options.apiPort()), pki, api));
            Path kubeconfig = directory.resolve("kubeconfig");
            Certificates certificates = closing.add("certificates",
                    Certificates.keep(pki, server, kubeconfig, metrics, time));

            LocalClients clients = new LocalClients(api.handler(), DeferredReaders.serialization());
            allNodes.findBy(component(closing, clients, "system:apiserver"));
            // Install the CRDs before the informers start, which need them and would compete for the CPU.
            try (KubernetesClient client = clients.client(component("system:highlander"))) {
                Definitions.install(client, CustomResources.GROUP);
            }
            String nodeName = chooseNodeName(directory, options, store, clients, clock);
            chosenName.set(nodeName);
            NodeOptions node = NodeOptions.local(nodeName, directory.resolve("node"), Nodes.VERSION);
            if (options.endpoint().isPresent()) {
                InetSocketAddress endpoint = options.endpoint().get();
                HttpServer kubelet = closing.add("kubelet port",
                        listenAsKubelet(endpoint, pki, reachable.kubeletApi(nodeName)));
                certificates.include(kubelet);
                node = new NodeOptions(nodeName, endpoint.getHostString(), node.directory(), node.version(),
                        Map.of(ServerReports.API_PORT_LABEL, Integer.toString(server.port())), node.pods())
                        .withDoor(kubelet.port());
            }
            locks.connect(component(closing, clients, "system:node:" + nodeName), nodeName);
            // Added again, so that the leases are released after the node's pods, and before the API server stops.
            node = node.with(closing.add("release of the leases", locks));
            Parts parts = new Parts(closing, api.health(), clients, options.storage().isShared(), nodeName, time,
                    clock);
            boolean isOnlyNode = !options.storage().isShared() && options.simulation().nodeCount() == 0;
            parts.add("kube-scheduler", client -> isOnlyNode
                    ? Scheduler.startBeside(nodeName, client, Scheduler.Settings.DEFAULT, time, clock)
                    : Scheduler.start(client, Scheduler.Settings.DEFAULT, time, clock));

            Nodes nodes = closing.add("nodes",
                    Nodes.start(options.simulation(), options.services(), options.clusterPorts(), node, held,
                            user -> component(closing, clients, user), Aside.of(runtime), clock,
                            time));
            nodes.agent().ifPresent(agent -> reachable.add(nodes.name(), agent));
            if (nodes.agent().isPresent()) {
                closing.add("volumes", LocalVolumes.start(component(closing, clients, "system:local-volumes"),
                        nodes.name(), options.storage().volumes(directory), time, clock));
            } else if (nodes instanceof Nodes.Fleet(SimulatedFleet fleet, int _)) {
                allNodes.add(fleet);
                closing.add("volumes", LocalVolumes.start(component(closing, clients, "system:local-volumes"),
                        nodes.name(), fleet::has, options.storage().volumes(directory), time, clock));
            }
            // The endpoint is on loopback, so the pods of each machine use its own API server.
            Controllers.Options settings = Controllers.Options.DEFAULT
                    .withRootCa(Pem.encode(pki.authority().certificate())).withCollectingAfter(GC_START_DELAY)
                    .withApiServer(new ApiServiceController.Place(nodeName, "127.0.0.1", server.port(),
                            options.services().apiServer()));
            parts.add("kube-controller-manager", client -> Controllers.start(client, settings, time, clock));
            return new EmbeddedCluster(closing, store, api, clients, server, nodes, kubeconfig, parts, metrics);
        }
    }

    private static String chooseNodeName(DataDirectory directory, ClusterOptions options, Store store,
            LocalClients clients, InstantSource clock) throws IOException {
        NodeName naming = new NodeName(directory.path(), store.latest());
        String host = Configuration.hostName();
        if (!options.storage().isShared()) {
            return naming.inOwnStore(host);
        }
        try (KubernetesClient client = client(clients, "system:highlander")) {
            NodeClaims claims = NodeClaims.ofThisMachine(client);
            JoinCheck join = new JoinCheck(client, options.endpoint().isPresent(), clock);
            String name = naming.inSharedStore(host, () -> {
                join.check(host);
                return options.endpoint().isPresent() && claims.claim(host);
            });
            join.check(name);
            boolean _ = claims.claim(name);
            return name;
        }
    }

    private static HttpServer listenAsKubelet(InetSocketAddress endpoint, ClusterPki pki, NodeDoor handler)
            throws IOException {
        try {
            return HttpServer.start(endpoint, pki.tls(), HttpLimits.defaults(), handler);
        } catch (BindException e) {
            throw new UserError("port " + endpoint.getPort() + " of " + endpoint.getHostString() + " is unavailable ("
                    + e.getMessage() + "); choose another with --kubelet-port");
        }
    }

    /**
     * Starts components of which only one instance may be active, with leader election if the store is shared.
     *
     * @param shared whether other processes may run them too
     * @param id this process's identity in elections
     */
    private record Parts(Closing closing, HealthChecks health, LocalClients clients, boolean shared, String id,
            TimeSource time,
            InstantSource clock) {
        void add(String name, Function<KubernetesClient, AutoCloseable> part) {
            KubernetesClient client = component(closing, clients, "system:" + name);
            if (!shared) {
                health.addPart(name);
            }
            closing.add(name, shared
                    ? ElectedPart.start(name, ComponentLeases.ttl(name, System.getenv()), id, client,
                            headers -> clients.client(component("system:" + name), headers),
                            part, time, clock, LOG::info)
                    : part.apply(client));
        }
    }

    static ApiServerOptions options(ClusterPki pki, ServiceRange services, NodeStreams nodes,
            PrometheusRegistry metrics,
            TimeSource time, InstantSource clock) throws IOException {
        Supplier<Credential> proxy = pki.renewedClient(FrontProxy.NAME, FrontProxy.NAME, List.of());
        return ApiServerOptions.defaults(time)
                .withClock(clock)
                .withSigning(pki.serviceAccountKey())
                .withBodyBytes(Math.clamp(Runtime.getRuntime().maxMemory() / REQUESTS_HEAP_DIVISOR, 4 << 20, 1 << 30))
                .withServices(ServiceAddresses.USUAL.from(services.addresses().base(), services.addresses().size()))
                .withNodes(nodes)
                .withMetrics(metrics)
                .withProxy(new FrontProxy(proxy.get(), pki.authority().certificate()), proxy)
                .withAuthority(pki.authority())
                .withVersion(Version.text());
    }

    static HttpServer listen(InetSocketAddress address, ClusterPki pki, ApiServer api) throws IOException {
        try {
            return HttpServer.start(address, pki.tls(), HttpLimits.defaults(), api.handler());
        } catch (BindException e) {
            throw new UserError(
                    "port " + address.getPort() + " is taken; choose another for the API server with --api-port");
        }
    }

    private static KubernetesClient component(Closing closing, LocalClients clients, String user) {
        return closing.add("client of " + user, clients.client(component(user)));
    }

    /** Returns a fully privileged client for a control plane component; the caller closes it. */
    static KubernetesClient client(LocalClients clients, String user) {
        return clients.client(component(user));
    }

    private static TrustedUser component(String user) {
        return new TrustedUser(user, List.of(GroupAuthorizer.COMPONENTS));
    }

    /** Starts the shard manager. This is a separate step so that it does not delay the first pods. */
    void startShards() throws IOException, InterruptedException {
        try (KubernetesClient client = client("system:highlander")) {
            Definitions.install(client, ShardNames.GROUP);
        }
        ShardMetrics shards = new ShardMetrics(metrics);
        parts.add("shard-manager", client -> ShardManager.start(client, SHARDS, shards, parts.time(), parts.clock()));
    }

    /** Returns a fully privileged client; the caller closes it. */
    KubernetesClient client(String user) {
        return clients.client(component(user));
    }

    /** Has the API server call this process's webhook, whichever server has registered last. */
    void use(LocalWebhook webhook) {
        api.redirectLoopbackWebhook(LocalWebhook.PATH, webhook.clientConfig());
        api.redirectLoopbackWebhook(LocalWebhook.WORKLOADS_PATH, webhook.clientConfig());
    }

    /** Why the cluster rejects writes, if it does. Does no I/O. */
    Optional<String> trouble() {
        return Optional.ofNullable(store.statistics().writes().failure()).map(StoreException::getMessage);
    }

    /** What the operator must know if the database has just lost changes. Does no I/O. */
    Optional<String> lostChanges() {
        return LossRecord.problem(store.view(), parts.clock().instant());
    }

    /** The API server's URL. */
    String address() {
        return "https://127.0.0.1:" + server.port();
    }

    /** The name of this directory's node, also while the nodes are simulated. */
    String nodeName() {
        return parts.id();
    }

    /** A short description of the nodes. */
    String nodes() {
        return nodes.toString();
    }

    Path kubeconfig() {
        return kubeconfig;
    }

    /** This machine's node; empty if the nodes are simulated. */
    Optional<NodeAgent> agent() {
        return nodes.agent();
    }

    @Override
    public void close() {
        closing.close();
    }
}
