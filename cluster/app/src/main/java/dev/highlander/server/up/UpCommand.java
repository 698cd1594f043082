package dev.highlander.server.up;

import dev.highlander.app.cli.BriefExceptions;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.ForcedStop;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.Hangup;
import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.AcceptedConfig;
import dev.highlander.app.cli.data.RunningUp;
import dev.highlander.console.internal.SocketOwners;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.internal.ClusterPorts;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import dev.highlander.server.node.PodRangeOption;
import dev.highlander.server.node.RuntimeChoice;
import dev.highlander.server.node.RuntimeKind;
import dev.highlander.server.node.ServiceRangeOption;
import dev.highlander.server.processes.ControllerGroup;
import dev.highlander.server.servers.AddressOptions;
import dev.highlander.server.servers.FormerNodes;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.server.store.QuickstartMarker;
import dev.highlander.server.store.SharedStoreOptions;
import dev.highlander.server.store.Storage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a cluster and its singletons in the foreground. */
@Command(name = "up", mixinStandardHelpOptions = true, description = {
    "Runs a file's jobs and workers on this machine, with the embedded cluster.",
    "Stays in the foreground; Ctrl-C stops it and everything that it runs."}, footer = {"", "Examples:",
        "  highlander up                                  the quick start, with its data in ~/.highlander",
        "  highlander up --config my.yaml --port 9090     your own workloads, the console on another port",
        "  highlander up --ephemeral                      keeps no data",
        "  highlander up --pod-cidr 10.244.0.0/16         a network for each pod, as root",
        "  highlander up --simulated-nodes 1000           a large cluster, for trying operators",
        "  highlander up --nodes 3 --controllers 2        each component in its own process",
        "  highlander up --controllers 2 --redis-addr localhost:6379    a failover through Redis",
        "  highlander up --store postgres://me@db/cluster --address 10.0.0.1    one of several servers",
        "", "Exit code 0 after a clean stop, 1 if something failed, 2 for a usage or configuration error."})
public final class UpCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "The configuration file. Default: examples/quickstart.yaml, or examples/quickstart-containers.yaml with simulated nodes or another runtime than host or process.")
    @Nullable
    Path config;

    @Option(names = "--config-fallback", description = "If the configuration file is invalid, start from the last one that was accepted in this data directory. No effect with --nodes or --controllers.")
    boolean configFallback;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The data directory. Default: ~/.highlander.")
    @Nullable
    Path dataDirectory;

    @Option(names = "--api-port", paramLabel = "PORT", defaultValue = "6443", description = "The API server's port on loopback. Default: 6443; 0 picks a free one.")
    int apiPort;

    @Option(names = "--ephemeral", description = "Keep everything in memory and a temporary directory.")
    boolean ephemeral;

    @Option(names = "--runtime", paramLabel = "KIND", description = "The runtime: host (host programs; a pod with an image waits), process (also runs the commands of images, on this machine), docker, simulated, or auto (docker if a local engine responds, else host). Default: host for the quick start and for a new data directory with host programs, else auto.")
    @Nullable
    RuntimeKind runtime;

    private static final int MAX_CONTROLLERS = 7;
    private static final int MAX_NODES = 20;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "0", description = "Run each component as a separate process, with this many nodes on this machine. With --controllers, scheduler and controller manager get standbys too. Default: 0, all in this process.")
    int nodes;

    @Option(names = "--controllers", paramLabel = "N", defaultValue = "1", description = "The number of singleton controllers: 1 runs in this process; 2 to 7 run as separate processes, and elect a leader by a Lease (2) or by Raft; 0 is for starting them yourself with \"highlander controller\". Default: 1.")
    int controllers;

    @Option(names = "--simulated-nodes", paramLabel = "N|FILE", description = "Use simulated nodes, which run no containers, instead of this machine: their number, or a file that describes them.")
    String simulatedNodes = "0";

    @Option(names = "--simulated-jobs", paramLabel = "TIME", description = "On simulated nodes, pods of Jobs and Helm hooks succeed after this time, such as 2s or 1s..5s. Default: they run until deleted.")
    @Nullable
    String simulatedJobs;

    @Option(names = "--require-token", description = "Require a token for the console; it is written to the data directory, and renewed at each start if the console has other credentials too. Default: root and the account that runs up need no token, and others have no access. Outside Linux a token is always required.")
    boolean requireToken;

    @Option(names = "--no-cluster-ports", description = "Never bind ports 443 and 53 of the cluster IPs, which keeps nginx or dnsmasq from listening on all addresses. Containers then cannot resolve the names of services. Default: they are bound before the first workload with an image.")
    boolean noClusterPorts;

    @Option(names = "--train", hidden = true, description = "Exit after a round of requests; used to train the start-up cache.")
    boolean train;

    @Mixin
    SharedStoreOptions sharedStore = new SharedStoreOptions();

    @Mixin
    AddressOptions address = new AddressOptions();

    @Mixin
    ElectionOptions election = new ElectionOptions();

    @Mixin
    StorageQuotaOption quota = new StorageQuotaOption();

    @Mixin
    LogRetentionOptions logs = new LogRetentionOptions();

    @Mixin
    HostProgramOptions hostPrograms = new HostProgramOptions();

    @Mixin
    ServiceRangeOption serviceRange = new ServiceRangeOption();

    @Mixin
    PodRangeOption podRange = new PodRangeOption();

    @Mixin
    ConfigOptions options = new ConfigOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (apiPort < 0 || apiPort > 65535) {
            throw new UserError(
                    "--api-port " + apiPort + ": expected a port from 1 to 65535, or 0 for any that is free");
        }
        if (controllers < 0 || controllers > MAX_CONTROLLERS) {
            throw new UserError("--controllers " + controllers + ": expected 0 to " + MAX_CONTROLLERS);
        }
        if (nodes < 0 || nodes > MAX_NODES) {
            throw new UserError("--nodes " + nodes + ": expected 0 to " + MAX_NODES);
        }
        if (nodes > 0 && noClusterPorts) {
            throw new UserError("--no-cluster-ports is for the node in this process; leave out --nodes " + nodes);
        }
        hostPrograms.check(nodes, controllers);
        // Where the console cannot tell accounts apart, it would admit nobody.
        requireToken |= !SocketOwners.OF_THIS_MACHINE.isAvailable();
        Optional<PostgresStoreConfig> shared = sharedStore.config(System.getenv());
        if (shared.isPresent() && (ephemeral || controllers > 1)) {
            throw new UserError(ephemeral
                    ? "--ephemeral keeps nothing, so --store conflicts with it; give one of them"
                    : "--controllers " + controllers
                            + " agree among themselves, and would not know of others on the same --store; "
                            + "start more with \"highlander up --store\", or with \"highlander controller --storage-type lease\"");
        }
        Storage storage = shared.<Storage>map(Storage.Shared::new)
                .orElseGet(() -> ephemeral ? new Storage.Memory() : new Storage.Journal());
        if (ephemeral && dataDirectory != null) {
            throw new UserError(
                    "--ephemeral keeps nothing, so --data-dir " + dataDirectory
                            + " conflicts with it; give one of them");
        }
        Simulation simulation = SimulationFile.withJobs(SimulationFile.read("--simulated-nodes", simulatedNodes),
                simulatedJobs);
        if (nodes > 0 && (shared.isPresent() || !simulatedNodes.equals("0"))) {
            throw new UserError(shared.isPresent()
                    ? "--nodes starts an API server over this machine's directory; over --store, start the parts by themselves, "
                            + "beginning with \"highlander apiserver --store\""
                    : "--nodes are real and --simulated-nodes are not; give one of them");
        }
        Optional<InetSocketAddress> endpoint = address.endpoint(() -> directory().resolve("pki/server.crt"));
        if (endpoint.isPresent() && (shared.isEmpty() || controllers == 0 || !simulatedNodes.equals("0"))) {
            throw new UserError(shared.isEmpty()
                    ? "--address is for servers that share a database; set --store"
                    : "--address advertises this process's node and controller; leave out --simulated-nodes and --controllers");
        }
        ServiceRange services = serviceRange.range();
        RuntimeChoice requested = podRange.choose(runtimeKind(), services);
        boolean quickstartOnly = config == null && shared.isEmpty()
                && (ephemeral || QuickstartMarker.holdsNothingElse(directory()));
        ControllerGroup group = election.group(controllers);
        if (shared.isPresent() && group.usesConfiguredStore()) {
            throw new UserError(
                    "with --store, all controllers elect by a Lease in the shared cluster; for another lease store,"
                            + " add --controllers 0 and run \"highlander controller\"");
        }
        Map<String, String> defaults = new HashMap<>(group.flags());
        if (config == null && !quickstartOnly) {
            defaults.put("--prune", "false");
        }
        LoadedConfig loaded = loadAtStart(defaults);
        RuntimeChoice withLogs = logs.applyTo(runtime == null && !train && isNewWithHostPrograms(loaded)
                ? podRange.choose(RuntimeKind.HOST, services)
                : requested, nodes > 0);
        RuntimeChoice containers = hostPrograms.applyTo(withLogs,
                shared.isPresent() || loaded.config().storageType() == StorageType.DATABASE);
        Output output = new Output(hostPrograms.messages(spec.commandLine().getOut()));
        loaded.warnings().forEach(warning -> output.warning(warning.toString()));
        if (ProcessHandle.current().pid() == 1) {
            output.warning("warning: up is PID 1, and does not reap orphaned processes, so zombies will collect;"
                    + " start the container with `docker run --init`, or `init: true` in Compose");
        }
        if (defaults.containsKey("--prune") && !loaded.config().prune()) {
            output.line("no --config: workloads of another file that ran here are left as they are; "
                    + "give that file to run them, or --prune to remove them");
        }

        BriefExceptions.begin(LoggerFactory.getILoggerFactory());
        return Foreground.run(stop -> {
            output.hold(); // the banner comes before any event
            if (controllers != 1 || nodes > 0) {
                // Controllers in other processes watch the file; SIGHUP must not stop this one.
                Hangup.reloads(() -> {});
            }
            if (!group.usesConfiguredStore() && (System.getenv("HIGHLANDER_STORAGE_TYPE") != null
                    || loaded.file().filter(UpCommand::namesStore).isPresent())) {
                unusedStoreNotice(loaded.config().storageType(), controllers).ifPresent(output::line);
            }
            try {
                if (nodes > 0) {
                    runProcesses(defaults, loaded.config().console(), quickstartOnly, containers, output, stop);
                    return;
                }
                try (DataDirectory directory = ephemeral
                        ? DataDirectory.temporary()
                        : take(directory(), quickstartOnly)) {
                    Map<String, String> flags = requireToken
                            ? ConsoleToken.addTo(defaults, directory.resolve(RunningUp.TOKEN_FILE),
                                    loaded.config().console())
                            : defaults;
                    LoadedConfig chosen = hostPrograms.withholdVariablesOf(requireToken ? loadAtStart(flags) : loaded);
                    try (Running running = Running.start(chosen, config != null, directory,
                            new ClusterOptions(apiPort, storage, simulation, containers, services, quota.bytes(),
                                    sharedStore.replaceKeys, endpoint,
                                    noClusterPorts ? ClusterPorts.NEVER : ClusterPorts.ON_DEMAND),
                            group, output)) {
                        running.follow(chosen,
                                () -> hostPrograms.withholdVariablesOf(options.load(configFile(), flags)));
                        serve(running, stop);
                    }
                }
            } finally {
                output.release(() -> {});
                hostPrograms.close();
            }
        });
    }

    /** Controllers in other processes read the file themselves, so they cannot fall back. */
    private LoadedConfig loadAtStart(Map<String, String> flags) {
        if (configFallback && !ephemeral && controllers == 1 && nodes == 0) {
            return new AcceptedConfig(directory()).loadOrFallBack(configFile(), options, flags);
        }
        return options.load(configFile(), flags);
    }

    /** A file that was written for a real installation must not make {@code up} compete in that installation's election. */
    static Optional<String> unusedStoreNotice(StorageType configured, int controllers) {
        if (controllers == 0 || configured == StorageType.MEMORY) {
            return Optional.empty();
        }
        return Optional.of("up elects its controller by itself, and ignores storageType ("
                + configured + (configured == StorageType.REDIS ? ", the default" : "")
                + "); to use that store, add "
                + (configured.spansClusters()
                        ? "--storage-type " + configured
                        : "--controllers 0 and run \"highlander controller\""));
    }

    /** Whether the file chooses a lease store. The loaded configuration cannot tell, because Redis is its default. */
    static boolean namesStore(Path file) {
        Problems problems = new Problems();
        return ConfigReader.text(file, problems).flatMap(text -> YamlDocument.read(file.toString(), text, problems))
                .filter(value -> value instanceof Value.Mapping root
                        && (root.members().containsKey("storageType") || root.members().containsKey("redis")))
                .isPresent();
    }

    private void serve(Running running, CountDownLatch stop) throws IOException, InterruptedException {
        running.announce();
        Systemd.notifyReady();
        try {
            if (train) {
                running.exercise();
            } else {
                stop.await();
            }
        } finally {
            // Also after a failed exercise, whose pods would otherwise keep running.
            running.stop(ForcedStop.onNextInterrupt(), Systemd.isUpgrading());
        }
    }

    /** This process has a directory of its own, as the API server locks the cluster's. */
    private void runProcesses(Map<String, String> defaults, HighlanderConfig.Console console, boolean quickstartOnly,
            RuntimeChoice containers, Output output,
            CountDownLatch stop)
            throws IOException, InterruptedException {
        try (DataDirectory own = ephemeral
                ? DataDirectory.temporary()
                : take(directory().resolve(FormerNodes.PARTS), quickstartOnly)) {
            LoadedConfig loaded = options.load(configFile(),
                    requireToken ? ConsoleToken.addTo(defaults, own.resolve(RunningUp.TOKEN_FILE), console) : defaults);
            loaded.config().console().localToken().or(console::operateTokens)
                    .ifPresent(file -> output.line("the consoles need a token from " + file));
            Path home = ephemeral ? own.resolve("cluster") : directory().toRealPath();
            try (ClusterProcesses processes = ClusterProcesses.start(
                    new ClusterProcesses.Size(apiPort, nodes, election.group(controllers), containers,
                            serviceRange.range(), quota.bytes(), sharedStore.replaceKeys),
                    loaded.config(),
                    loaded.file(), own, home, output)) {
                output.release(processes::announce);
                Systemd.notifyReady();
                stop.await();
                var _ = ForcedStop.onNextInterrupt().thenRun(processes::forceStop);
            }
        }
    }

    private DataDirectory take(Path path, boolean quickstartOnly) throws IOException {
        DataDirectory taken = DataDirectory.take(path);
        try {
            QuickstartMarker.set(directory(), quickstartOnly);
        } catch (IOException e) {
            taken.close();
            throw e;
        }
        return taken;
    }

    /** The quick start has host programs. The training also starts containers of its own. */
    private RuntimeKind runtimeKind() {
        if (runtime != null) {
            return runtime;
        }
        if (train) {
            return RuntimeKind.PROCESS;
        }
        return config == null ? RuntimeKind.HOST : RuntimeKind.AUTO;
    }

    /** An existing node keeps its runtime, because a change stops its pods. */
    private boolean isNewWithHostPrograms(LoadedConfig loaded) {
        boolean hasHostPrograms = loaded.config().workloads().stream().flatMap(workload -> workload.spec().stream())
                .anyMatch(declared -> declared.template().isHostProgram());
        boolean isNew = ephemeral || !Files.exists(directory().resolve(nodes > 0 ? FormerNodes.PARTS : "node"));
        return hasHostPrograms && isNew;
    }

    private Path configFile() {
        if (config != null) {
            return config;
        }
        // The launcher sets highlander.home; the fallback is the working directory.
        Path home = Path.of(System.getProperty("highlander.home", "."));
        return Quickstart.file(home, runtimeKind(), !simulatedNodes.equals("0"));
    }

    private Path directory() {
        return dataDirectory != null ? dataDirectory : HomeDirectory.current().data();
    }
}
