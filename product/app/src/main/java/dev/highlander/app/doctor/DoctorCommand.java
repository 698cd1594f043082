package dev.highlander.app.doctor;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.KubectlPlugin;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.DataDirectories;
import dev.highlander.app.cli.data.RunningUp;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.connect.stores.StorageOptions;
import dev.highlander.app.controller.console.ConsoleEntrance;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.StorageType;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code highlander doctor}: checks the environment of a controller with the same options. */
@Command(name = "doctor", mixinStandardHelpOptions = true, description = {
    "Checks a controller's store, permissions, CRDs, fencing and certificates, and gives a remedy for each finding.",
    "Estimates the outage of each guarded workload after the loss of its node.",
    "Without a config file or a store option, it checks the installation that the kubeconfig leads to.",
    "With them it takes the options of `controller`: run it where the controller runs, with its credentials."}, footer = {
        "",
        "Examples:", "  highlander doctor -o json",
        "  highlander doctor --config my.yaml --kubeconfig ~/.kube/config",
        "  highlander doctor --node worker-2",
        "  highlander doctor --singletons",
        "  highlander doctor --failover --kubeconfig ~/.kube/config",
        "  kubectl exec -n k8-highlander deploy/k8-highlander -- highlander doctor", "",
        "Exit code 0 if nothing failed (there may be warnings), 1 if a check failed, 2 if the configuration is invalid."})
public final class DoctorCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description = "The configuration file. Default: the one that `controller` would read.")
    @Nullable
    Path file;

    @Option(names = "--singletons", description = "List the cluster's unguarded one-replica workloads instead: what a node loss does to each, and whether it can be guarded. Takes --kubeconfig, --context and --namespace.")
    boolean singletons;

    @Option(names = "--read-images", description = "With --singletons, also read the images' entry points from their registries, to find an init that needs PID 1. Uses the credentials of `docker login`.")
    boolean readImages;

    @Option(names = "--failover", description = "Only check the guarded workloads and estimate their outages, which needs no access to the controller's store.")
    boolean failoverOnly;

    @Option(names = "--node", paramLabel = "NAME", description = "Predict the loss of this node instead: which singletons would move and how soon, stay down, or stop elsewhere. Needs only read rights, and no controller.")
    @Nullable
    String node;

    @Option(names = {"-o", "--output"}, paramLabel = "FORM", description = "text or json. Default: text.")
    Form form = Form.text;

    enum Form {
        text, json
    }

    @Mixin
    ConfigOptions options = new ConfigOptions();

    @Mixin
    StorageOptions storage = new StorageOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (Stream.of("--node", "--singletons", "--failover")
                .filter(spec.commandLine().getParseResult()::hasMatchedOption).count() > 1) {
            throw new UserError("--node, --singletons and --failover are separate reports; choose one");
        }
        if (readImages && !singletons) {
            throw new UserError("--read-images works only with --singletons; add that option");
        }
        if (node != null) {
            return predictLoss(node);
        }
        if (singletons) {
            return listSingletons();
        }
        LoadedConfig loaded = load();
        HighlanderConfig config = loaded.config();
        Report report = new Report(spec.commandLine().getOut(), form == Form.json);
        if (failoverOnly) {
            try (KubernetesClient client = Clusters.connect(config.cluster(), storage.context())) {
                checkFailover(loaded, client, report);
            }
            return report.finish() ? 0 : 1;
        }
        if (!describesController(loaded)) {
            checkInstallation(loaded, report);
            return report.finish() ? 0 : 1;
        }
        report.run("config", () -> Finding.orOk(loaded.warnings().stream()
                .map(warning -> Finding.warn(warning.toString(), "change or remove that setting")).toList(),
                loaded.file().map(Path::toString).orElse("no file") + ", tenant " + config.tenant()));
        checkUsers(config, report);
        try (Closing closing = new Closing()) {
            SystemTime time = closing.add("time", new SystemTime("doctor-timer"));
            Optional<KubernetesClient> client = checkCluster(config, report, closing);
            checkStore(config, client, time, report, closing);
            report.run("certificates", new CertificateCheck(config, InstantSource.system()));
            if (client.isPresent()) {
                checkFailover(loaded, client.get(), report);
            }
        }
        return report.finish() ? 0 : 1;
    }

    /** Without a file or a setting of the store, the configuration is only defaults, which no controller need use. */
    private boolean describesController(LoadedConfig loaded) {
        return loaded.file().isPresent()
                || storage.given().keySet().stream().anyMatch(flag -> !flag.equals("--kubeconfig"))
                || System.getenv().keySet().stream()
                        .anyMatch(name -> name.matches("HIGHLANDER_(STORAGE|REDIS|DATABASE|RAFT)_.*"));
    }

    private void checkInstallation(LoadedConfig loaded, Report report) throws InterruptedException {
        String namespace = loaded.config().namespace();
        checkServerConfig(loaded.config(), report);
        try (Closing closing = new Closing()) {
            KubernetesClient client = connect(loaded.config(), report, closing).orElse(null);
            if (client == null) {
                return;
            }
            report.run("cluster", new ClusterCheck(client, namespace));
            report.run("controllers",
                    new InstallationCheck(client, matched(spec.commandLine().getParseResult(), "--tenant")));
            report.run("crds", new CrdCheck(client));
            report.run("removal", new RemovalCheck(client, InstantSource.system().instant())::findings);
            report.run("budgets", new BudgetCheck(client, namespace)::findings);
            checkFailover(loaded, client, report);
        }
    }

    /** The kubeconfig of {@code up} is in its data directory. */
    private static void checkServerConfig(HighlanderConfig config, Report report) throws InterruptedException {
        Path kubeconfig = config.cluster().kubeconfig().orElse(Path.of(System.getenv().getOrDefault("KUBECONFIG", "")));
        Path directory = kubeconfig.resolveSibling("");
        Optional<Path> followed = RunningUp.in(directory).flatMap(RunningUp::configFile);
        if (followed.isPresent()) {
            report.run("config", new AcceptedConfigCheck(directory, followed.get()));
            try {
                checkUsers(Configuration.load(followed.get(), Map.of()).config(), report);
            } catch (UserError _) {
                report.add("users",
                        Finding.skip("the config file cannot be loaded", "run `highlander validate` on it"));
            }
        }
    }

    private static void checkUsers(HighlanderConfig config, Report report) throws InterruptedException {
        if (config.console().users().isPresent()) {
            List<Finding> problems = ConsoleEntrance.usersFileProblems(config).stream()
                    .map(problem -> Finding.warn(problem, "correct the file; that needs no restart")).toList();
            report.run("users", () -> Finding.orOk(problems, "each line of the users file is valid"));
        }
    }

    /** The kubeconfig of this machine's {@code up}, if the user has no other. */
    private Optional<Path> localKubeconfig(LoadedConfig loaded) {
        if (describesController(loaded) || loaded.config().cluster().kubeconfig().isPresent()
                || System.getenv("KUBECONFIG") != null || System.getenv("KUBERNETES_SERVICE_HOST") != null
                || Files.exists(HomeDirectory.current().resolve(".kube/config"))) {
            return Optional.empty();
        }
        return DataDirectories.current().kubeconfig();
    }

    /** As a kubectl plugin, and without a configuration that could name the namespace, it is the context's. */
    private LoadedConfig load() {
        LoadedConfig loaded = options.load(file, storage.given());
        Optional<Path> local = localKubeconfig(loaded);
        if (local.isPresent()) {
            return options.load(file, Map.of("--kubeconfig", local.get().toString()));
        }
        if (!KubectlPlugin.isActive() || loaded.file().isPresent() || System.getenv("HIGHLANDER_NAMESPACE") != null) {
            return loaded;
        }
        try (KubernetesClient client = Clusters.open(loaded.config().cluster().kubeconfig(), storage.context())) {
            Map<String, String> flags = new HashMap<>(storage.given());
            flags.put("--namespace", KubectlPlugin.namespace(client));
            return options.load(file, flags);
        }
    }

    private int predictLoss(String name) {
        LoadedConfig loaded = load();
        PrintWriter out = spec.commandLine().getOut();
        try (KubernetesClient client = Clusters.connect(loaded.config().cluster(), storage.context())) {
            NodeReport report = NodeReport.read(client, name, loaded.file().map(_ -> loaded.config()),
                    InstantSource.system().instant());
            if (form == Form.json) {
                Report.printJson(report.loss().document(), out);
            } else {
                report.print(out);
            }
        }
        out.flush();
        return 0;
    }

    private int listSingletons() {
        ParseResult given = spec.commandLine().getParseResult();
        try (KubernetesClient client = Clusters.open(matched(given, "--kubeconfig").map(Path::of), storage.context())) {
            boolean everywhere = !KubectlPlugin.isActive() || given.hasMatchedOption("-A")
                    || matched(given, "--all-namespaces").filter(Boolean::parseBoolean).isPresent();
            Optional<String> namespace = matched(given, "--namespace")
                    .or(() -> everywhere ? Optional.empty() : Optional.of(KubectlPlugin.namespace(client)));
            ImageEntrypoints images = new ImageEntrypoints(
                    readImages ? Optional.of(ImageEntrypoints.registries(System.getenv())) : Optional.empty());
            Singletons found = Singletons.read(client, namespace, images, spec.commandLine().getErr());
            if (form == Form.json) {
                Report.printJson(found.document(), spec.commandLine().getOut());
            } else {
                found.print(spec.commandLine().getOut());
            }
        }
        return 0;
    }

    private static Optional<String> matched(ParseResult given, String option) {
        return Optional.ofNullable(given.matchedOption(option)).map(found -> found.stringValues().getLast());
    }

    private Optional<KubernetesClient> connect(HighlanderConfig config, Report report, Closing closing) {
        try {
            return Optional.of(closing.add("client", Clusters.connect(config.cluster(), storage.context())));
        } catch (UserError | KubernetesClientException e) {
            report.add("cluster", Finding.fail(String.valueOf(e.getMessage()),
                    "make `kubectl version` work with this kubeconfig; permissions, CRDs and fencing were not checked"));
            return Optional.empty();
        }
    }

    private Optional<KubernetesClient> checkCluster(HighlanderConfig config, Report report, Closing closing)
            throws InterruptedException {
        KubernetesClient client = connect(config, report, closing).orElse(null);
        if (client == null) {
            return Optional.empty();
        }
        report.run("cluster", new ClusterCheck(client, config.namespace()));
        report.run("permissions", new PermissionCheck(client, config));
        report.run("crds", new CrdCheck(client));
        report.run("removal", new RemovalCheck(client, InstantSource.system().instant())::findings);
        report.run("fencing", new FencingCheck(client, config.namespace(), config.tenant()));
        report.run("budgets", new BudgetCheck(client, config.namespace())::findings);
        if (!config.notifications().receivers().isEmpty()) {
            report.run("notify", new NotificationCheck(client, Clusters.podNamespace(client).orElse(config.namespace()),
                    config.namespace(), config.tenant(),
                    config.notifications().receivers())::findings);
        }
        return Optional.of(client);
    }

    private static void checkFailover(LoadedConfig loaded, KubernetesClient client, Report report)
            throws InterruptedException {
        report.run("guarded", new GuardedObjectsCheck(client, loaded.config().namespace(),
                loaded.file().map(_ -> loaded.config())));
        report.run("failover", new FailoverCheck(client, loaded.config().namespace(),
                loaded.file().map(_ -> loaded.config()), InstantSource.system().instant()));
    }

    private static void checkStore(HighlanderConfig config, Optional<KubernetesClient> client, SystemTime time,
            Report report, Closing closing) throws InterruptedException {
        if (config.storageType() == StorageType.MEMORY) {
            report.add("store", Finding.warn("storageType `memory` supports one controller only, without failover",
                    "for standbys use storageType `lease`, `redis`, `db` or `raft`"));
            return;
        }
        if (config.storageType() == StorageType.LEASE && client.isEmpty()) {
            report.add("store", Finding.skip("the Lease is in the cluster", "make the cluster reachable first"));
            return;
        }
        LeaseStore store;
        try {
            store = closing.add("store",
                    OwnershipStores.lookInto(config, client::orElseThrow, time, InstantSource.system()));
        } catch (UserError e) {
            report.add("store", Finding.fail(e.getMessage(), "correct that setting"));
            return;
        }
        if (config.storageType() == StorageType.DATABASE && !config.databaseUrl().orElseThrow().mysql()) {
            report.run("database", new PostgresServerCheck(OwnershipStores.postgresSettings(config, false)));
        }
        if (!report.run("store", new StoreCheck(store, config))) {
            return;
        }
        if (config.storageType().spansClusters()) {
            report.run("store access", new StoreAccessCheck(store, config));
        }
        if (store instanceof RedisLeaseStore redis) {
            report.run("persistence", new RedisServerCheck(redis,
                    () -> OwnershipStores.forGuard(config, client::orElseThrow, time, InstantSource.system()), config));
        }
    }
}
