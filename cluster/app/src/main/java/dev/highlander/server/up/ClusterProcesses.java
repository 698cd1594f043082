package dev.highlander.server.up;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Version;
import dev.highlander.app.connect.KubernetesClients;
import dev.highlander.app.controller.Definitions;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.node.ShutdownGrace;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.ClusterPki;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.server.keys.ClusterKeys;
import dev.highlander.server.keys.ComponentKubeconfig;
import dev.highlander.server.keys.Renewals;
import dev.highlander.server.node.RuntimeChoice;
import dev.highlander.server.node.ServiceRangeOption;
import dev.highlander.server.processes.ChildProcesses;
import dev.highlander.server.processes.ChildProcesses.Part;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.processes.ControllerParts;
import dev.highlander.server.processes.FreePorts;
import dev.highlander.server.roles.Access;
import dev.highlander.server.servers.FormerNodes;
import dev.highlander.server.servers.Shortages;
import dev.highlander.server.store.DataDirectory;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The cluster of {@code up --nodes N}, with a local process for each component: the API server, schedulers, controller
 * managers, nodes and singleton controllers.
 *
 * <p>They run the ordinary commands ({@code highlander apiserver}, {@code scheduler}, …).
 */
final class ClusterProcesses implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 100;
    /** The only API server is restarted immediately, because everything depends on it. */
    private static final Duration API_RESTART_DELAY = Duration.ZERO;
    /** Shorter than every lease and grace period, so that a restarted node is not considered dead. */
    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration NODE_STOP_TIMEOUT = ShutdownGrace.UNLIMITED.total();

    private final Closing closing;
    private final Output output;
    private final Path home;
    private final String server;
    private final List<String> table;
    private final ChildProcesses nodes;

    private ClusterProcesses(Closing closing, Output output, Path home, String server, List<String> table,
            ChildProcesses nodes) {
        this.closing = closing;
        this.output = output;
        this.home = home;
        this.server = server;
        this.table = table;
        this.nodes = nodes;
    }

    /**
     * The cluster's settings.
     *
     * @param apiPort the API server's port on loopback; 0 picks a free one
     * @param nodes the number of nodes
     * @param controllers the singleton controllers; there are as many schedulers and controller managers, but at least
     *     one
     * @param runtime the container runtime
     * @param services the Service CIDR
     * @param storageQuota the limit on the size of all objects, in bytes
     * @param replaceKeys whether to replace other keys that the store has recorded
     */
    record Size(int apiPort, int nodes, ControllerGroup controllers, RuntimeChoice runtime, ServiceRange services,
            long storageQuota, boolean replaceKeys) {}

    /**
     * Starts all processes.
     *
     * @param file the configuration file, if any
     * @param own this process's data directory
     * @param home the API server's data directory
     * @throws UserError if the API server cannot start
     */
    static ClusterProcesses start(Size size, HighlanderConfig config, Optional<Path> file, DataDirectory own, Path home,
            Output output) throws IOException, InterruptedException {
        Closing closing = new Closing();
        try {
            SystemTime time = closing.add("time", new SystemTime("processes-timer"));
            return new Start(size, closing, time, closing.add("renewals", new Renewals(time)), own, home, output)
                    .run(config, file);
        } catch (IOException | InterruptedException | RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    /** The state shared by the start-up steps. */
    private record Start(Size size, Closing closing, SystemTime time, Renewals renewals, DataDirectory own, Path home,
            Output output) {
        ClusterProcesses run(HighlanderConfig config, Optional<Path> file) throws IOException, InterruptedException {
            int port = size.apiPort == 0 ? FreePorts.find(1).getFirst() : size.apiPort;
            URI server = URI.create("https://127.0.0.1:" + port);
            List<String> table = new ArrayList<>();
            ChildProcesses api = keep("API server", table, List.of(new Part("apiserver", server + "/",
                    List.of("apiserver", "--data-dir", home.toString(), "--api-port", Integer.toString(port),
                            ServiceRangeOption.NAME, size.services.toString(), StorageQuotaOption.NAME,
                            Long.toString(size.storageQuota), ClusterKeys.REPLACE + "=" + size.replaceKeys),
                    true, API_RESTART_DELAY, STOP_TIMEOUT)));
            Path kubeconfig = home.resolve("kubeconfig");
            await(api, server, kubeconfig);
            // The banner suggests applying a workload, and is printed before any controller has started.
            try (KubernetesClient client = KubernetesClients.open(Kubeconfigs.read(kubeconfig))) {
                Definitions.install(client, CustomResources.GROUP);
            }

            KubernetesClient watcher = closing.add("client", KubernetesClients.open(Kubeconfigs.read(kubeconfig)));
            EventLines lines = closing.add("event lines", new EventLines(watcher, output, InstantSource.system()));
            closing.add("events", lines.watchEvents());
            lines.watchExits();
            ClusterPki pki = ClusterPki.open(home.resolve("pki"), List.of(), InstantSource.system());
            int replicas = Math.max(1, size.controllers.count());
            List<Part> parts = new ArrayList<>();
            parts.addAll(elected("scheduler", replicas, pki, server, List.of()));
            parts.addAll(elected("controller-manager", replicas, pki, server,
                    List.of(ServiceRangeOption.NAME, size.services.toString())));
            keep("schedulers and controllers", table, parts);
            FormerNodes.end(home, own.path(),
                    IntStream.rangeClosed(1, size.nodes).mapToObj(FormerNodes::name).collect(Collectors.toSet()),
                    () -> KubernetesClients.open(Kubeconfigs.read(kubeconfig)));
            closing.add("shortages", Shortages.watch(home, time, InstantSource.system()));
            ChildProcesses nodes = keep("nodes", table, nodes(pki, server));
            keep("singleton controllers", table, new ControllerParts(config, file, kubeconfig, size.controllers).of(
                    home.resolve("raft"), renewals, InstantSource.system()));
            return new ClusterProcesses(closing, output, home, server.toString(), table, nodes);
        }

        private ChildProcesses keep(String what, List<String> table, List<Part> parts) throws IOException {
            ChildProcesses processes = closing.add(what,
                    ChildProcesses.start(parts, own.resolve("logs"), time, output));
            table.addAll(processes.table());
            return processes;
        }

        /** The first response may be slow, because the API server loads all objects first. */
        private void await(ChildProcesses api, URI server, Path kubeconfig) throws InterruptedException {
            long began = time.nanos();
            while (!isResponding(server, kubeconfig)) {
                Optional<String> startupError = api.startupError();
                if (startupError.isPresent()) {
                    throw new UserError(startupError.get());
                }
                if (time.since(began).compareTo(START) > 0) {
                    throw new UserError("the API server has not responded within " + START.toMinutes() + " min; "
                            + own.resolve("logs").resolve("apiserver.log") + " may have the cause");
                }
                boolean _ = new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private List<Part> elected(String role, int count, ClusterPki pki, URI server, List<String> more)
                throws IOException {
            Path kubeconfig = own.resolve(role + ".kubeconfig");
            renewals.add(new ComponentKubeconfig(Access.of(role, List.of()), pki, server, kubeconfig));
            List<Part> parts = new ArrayList<>();
            for (int i = 1; i <= count; i++) {
                String id = role + "-" + i;
                List<String> arguments = new ArrayList<>(List.of(role, "--id", id, "--kubeconfig",
                        kubeconfig.toString()));
                arguments.addAll(more);
                parts.add(new Part(id, "leader or standby", arguments, false, RESTART_DELAY, STOP_TIMEOUT));
            }
            return parts;
        }

        private List<Part> nodes(ClusterPki pki, URI server) throws IOException {
            List<Part> parts = new ArrayList<>();
            for (int i = 1; i <= size.nodes; i++) {
                String name = FormerNodes.name(i);
                Path kubeconfig = own.resolve(name + ".kubeconfig");
                renewals.add(new ComponentKubeconfig(Access.of("node:" + name, List.of()), pki, server, kubeconfig));
                List<String> words = new ArrayList<>(List.of("node", "--kubeconfig", kubeconfig.toString(), "--port",
                        "0", "--data-dir", own.resolve(name).toString(), ServiceRangeOption.NAME,
                        size.services.toString(), "--eviction-hard", Thresholds.NONE.toString()));
                words.addAll(
                        List.of("--shutdown-grace-period", Long.toString(ShutdownGrace.UNLIMITED.total().toSeconds()),
                                "--shutdown-grace-period-critical-pods",
                                Long.toString(ShutdownGrace.UNLIMITED.critical().toSeconds())));
                words.addAll(size.runtime.arguments());
                parts.add(new Part(name, "runs pods", words, false, RESTART_DELAY, NODE_STOP_TIMEOUT));
            }
            return parts;
        }
    }

    private static boolean isResponding(URI server, Path kubeconfig) {
        if (!Files.exists(kubeconfig)) {
            return false;
        }
        Config config = new ConfigBuilder(Config.fromKubeconfig(kubeconfig.toFile())).withRequestRetryBackoffLimit(0)
                .build();
        if (!config.getMasterUrl().startsWith(server.toString())) {
            return false; // the kubeconfig is from an earlier run
        }
        try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
            return client.getKubernetesVersion() != null;
        } catch (KubernetesClientException e) {
            return false;
        }
    }

    /** Prints the banner. */
    void announce() {
        List<String> commands = List.of(Hints.kubectl(home.resolve("kubeconfig")),
                "# kill -9 any of the processes: it is restarted, and nothing is lost");
        output.line("""
                Highlander %s: a cluster with a process for each part

                  processes    %s
                  API server   %s  (Kubernetes %s)
                  kubeconfig   %s
                  data         %s

                Try, in another terminal in this directory:
                %s
                Ctrl-C stops everything. What happens:
                """.formatted(Version.text(), ChildProcesses.aligned(table), server, KubernetesVersion.RELEASE,
                home.resolve("kubeconfig"), home,
                String.join("\n", commands).indent(2)));
    }

    /** Makes the nodes kill their containers instead of waiting for them. */
    void forceStop() {
        nodes.forceStop();
    }

    /** Stops the singleton controllers first, then the nodes with their pods, and the API server last. Idempotent. */
    @Override
    public void close() {
        output.line(Running.STOPPING);
        closing.close();
        output.line("stopped");
    }
}
