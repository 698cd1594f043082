package dev.highlander.app.controller;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.Version;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.connect.stores.StorageOptions;
import dev.highlander.app.controller.admission.ServiceWebhook;
import dev.highlander.app.controller.config.LocalWorkloads;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.LogFormat;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.api.WorkloadListener;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs only the singleton controller, against an existing cluster. */
@Command(name = "controller", mixinStandardHelpOptions = true, description = {
    "Keeps the configured singletons running in a Kubernetes cluster, while it leads its tenant.",
    "Start as many as you like: exactly one leads, and a standby takes over when it fails.",
    "Stays in the foreground; Ctrl-C hands leadership over, and the workloads keep running."}, footer = {"",
        "Examples:",
        "  highlander controller --config my.yaml --kubeconfig ~/.kube/config",
        "  highlander controller --id a --storage-type redis --redis-addr localhost:6379 --port 8081",
        "  highlander controller --id b --storage-type db --database-url postgres://me@localhost:5432/leases",
        "  highlander controller --storage-type lease          elects the leader by a Kubernetes Lease",
        "", "Exit code 0 after a clean stop, 1 if something failed, 2 for a usage or configuration error."})
public final class ControllerCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Option(names = "--config", paramLabel = "FILE", description = "The configuration file. Default: the first config.yaml in /etc/k8-highlander, ~/.k8-highlander and the working directory.")
    @Nullable
    Path file;

    @Option(names = "--up-socket", hidden = true, description = "Set by up for its child processes, which serve `highlander reload` there and create their files' namespaces.")
    @Nullable
    Path upSocket;

    @Mixin
    ConfigOptions options = new ConfigOptions();

    @Mixin
    StorageOptions storage = new StorageOptions();

    @Mixin
    WebhookOptions webhook = new WebhookOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LoadedConfig loaded = options.load(file, storage.given());
        Output output = loaded.config().logging().format() == LogFormat.json
                ? Output.logged()
                : new Output(spec.commandLine().getOut());
        loaded.warnings().forEach(warning -> output.warning(warning.toString()));
        Path found = loaded.file().orElse(null);
        return Foreground.run(stop -> run(loaded, () -> options.load(found, storage.given()), output, stop));
    }

    private void run(LoadedConfig loaded, Supplier<LoadedConfig> again, Output output, CountDownLatch stop)
            throws IOException, InterruptedException {
        HighlanderConfig config = loaded.config();
        InstantSource clock = InstantSource.system();
        Optional<ServiceWebhook.Place> webhookPlace = webhook.place(config);
        try (Closing closing = new Closing()) {
            SystemTime time = closing.add("time", new SystemTime("controller-timer"));
            KubernetesClient client = closing.add("client",
                    Clusters.connect(config.cluster(), storage.context(), config.leader().lockTtl()));
            Definitions.install(client, CustomResources.GROUP);
            if (webhookPlace.isPresent()) {
                closing.add("webhook", new ServiceWebhook(client, webhookPlace.get(),
                        SingletonController.labelAdmission(config, config.allNamespaces(), client), time, clock));
            }
            OwnershipStore store = closing.add("ownership",
                    OwnershipStores.open(config, () -> client, time, clock));
            RunningController controller = closing.add("controller", RunningController.start(
                    new RunningController.Place(client, false, store, Optional::empty), config, time, clock,
                    output::event, said -> output.leadership(clock.instant(), config.id() + " " + said),
                    new WorkloadListener() {},
                    upSocket == null ? LocalWorkloads.of(config) : LocalWorkloads.creatingNamespaces(config, client)));
            controller.serveAsWitness(config.id(), time);
            controller.follow(loaded, again, time, clock, said -> output.leadership(clock.instant(), said));
            if (upSocket != null) {
                controller.serveReloads(upSocket);
            }
            announce(loaded, client, store, controller, output);
            Optional<String> leader = controller.awaitLeader(TIMEOUT);
            if (leader.filter(config.id()::equals).isEmpty()) {
                output.leadership(clock.instant(), config.id()
                        + (config.remainsFollower() ? " remains a follower: " : " waits: ")
                        + leader.map(name -> name + " leads").orElseGet(() -> "nobody is known to lead yet"
                                + controller.trouble().map(why -> "; " + why).orElse("")));
            }
            stop.await();
            output.line("stopping: handing leadership over; the workloads keep running");
        }
        output.line("stopped");
    }

    private static void announce(LoadedConfig loaded, KubernetesClient client, OwnershipStore store,
            RunningController controller, Output output) {
        HighlanderConfig config = loaded.config();
        output.line("""
                Highlander %s: controller %s of tenant %s

                  console      %s
                  cluster      %s
                  ownership    %s%s, lease %s for %s ms
                  workloads    %s from %s
                """.formatted(Version.text(), config.id(), config.tenant(), controller.consoleUrl(),
                client.getMasterUrl(), store.type(), store.address().isEmpty() ? "" : " at " + store.address(),
                OwnershipStores.leaderLease(config.tenant()), config.leader().lockTtl().toMillis(),
                config.workloads().size(), loaded.file().map(Path::toString).orElse("no file")
                        + (config.removesUnlisted() ? "" : "; those of an earlier file are left as they are")));
    }
}
