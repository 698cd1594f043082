package dev.highlander.app.shards;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.HealthPort;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs one worker of a ShardConfig. */
@Command(name = "worker", mixinStandardHelpOptions = true, description = {
    "Runs a worker, which processes its share of a ShardConfig's keys. The shard manager normally starts workers as pods.",
    "On SIGTERM it first hands its keys over, and lets its tasks finish."}, footer = {"", "Examples:",
        "  highlander shards worker --config orders --kubeconfig ~/.kube/config",
        "  highlander shards worker --config orders --namespace shop --shard orders-a --zone north"})
public final class ShardWorkerCommand implements Callable<Integer> {
    /** How long it waits for successors. A managed pod's grace period covers this and one task's timeout. */
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(40);

    @Option(names = "--config", required = true, paramLabel = "NAME", description = "The ShardConfig.")
    String config = "";

    @Option(names = {"-n",
        "--namespace"}, paramLabel = "NAME", description = "Its namespace. Default: the pod's, or else default.")
    @Nullable
    String namespace;

    @Option(names = "--shard", paramLabel = "NAME", description = "The shard's name; keep it across restarts. Default: the pod's name, or else the host name and the process id.")
    @Nullable
    String shard;

    @Option(names = "--zone", paramLabel = "NAME", description = "Where this worker runs, for the strategy zone-aware.")
    String zone = "";

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Path to the kubeconfig file. Default: the pod's service account.")
    @Nullable
    Path kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "The kubeconfig's context. Default: the current one.")
    @Nullable
    String context;

    @Option(names = "--health-port", paramLabel = "PORT", defaultValue = "${env:HIGHLANDER_HEALTH_PORT}", description = "Serve /healthz and /readyz on this port of all addresses; 0 picks a free one. Default: HIGHLANDER_HEALTH_PORT, or none.")
    @Nullable
    Integer healthPort;

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        Output output = new Output(spec.commandLine().getOut());
        return Foreground.run(stop -> {
            try (Closing closing = new Closing()) {
                AtomicReference<Optional<ShardWorker>> worker = new AtomicReference<>(Optional.empty());
                Supplier<Optional<ShardWorker>> started = worker::get;
                if (healthPort != null) {
                    output.line("health on port " + closing.add("health", health(healthPort, started)).port());
                }
                SystemTime time = closing.add("time", new SystemTime("shard-timer"));
                KubernetesClient client = closing.add("client",
                        Clusters.connect(Optional.ofNullable(kubeconfig), Optional.ofNullable(context)));
                ShardWorker.Place place = place(client, identity(System.getenv()));
                closing.add("worker", () -> started.get().ifPresent(ShardWorker::close));
                worker.set(Optional.of(start(client, place, time)));
                output.line("shard " + place.identity().shard() + " of " + place.identity().namespace() + "/" + config
                        + " has joined");
                while (!stop.await(place.wanted().healthCheckInterval().toMillis(), TimeUnit.MILLISECONDS)) {
                    Optional<ShardWorker.Place> changed = WorkerSettings.changed(client, place);
                    if (changed.isPresent()) {
                        output.line("restarting: the ShardConfig has changed");
                        place = changed.get();
                        started.get().ifPresent(ShardWorker::close);
                        worker.set(Optional.of(start(client, place, time)));
                    }
                }
                output.line("stopping: others take the keys over");
            }
            output.line("stopped");
        });
    }

    private static HealthPort health(int port, Supplier<Optional<ShardWorker>> worker) throws IOException {
        return new HealthPort(HealthPort.everywhere(port),
                () -> worker.get().filter(started -> !started.isLive()).map(_ -> "the worker has stopped reporting"),
                () -> worker.get().filter(ShardWorker::isReady).isPresent()
                        ? worker.get().flatMap(ShardWorker::healthProblem)
                        : Optional.of(
                                "the worker holds no lease: no manager has admitted it, or it cannot reach the API server"));
    }

    private static ShardWorker start(KubernetesClient client, ShardWorker.Place place, SystemTime time) {
        try {
            InstantSource clock = InstantSource.system();
            return place.wanted().processor().flatMap(Processing::workloads)
                    .map(workloads -> ShardWorker.startDuty(client, place, tenure -> new WorkloadDuty(client,
                            place.identity(), workloads, place.wanted().healthCheckInterval(), tenure, time, clock),
                            time, clock))
                    .orElseGet(() -> ShardWorker.start(client, place, time, clock));
        } catch (IllegalArgumentException e) {
            throw new UserError("ShardConfig " + place.identity().config() + ": " + e.getMessage());
        }
    }

    /** This worker's identity, from the options or else from the variables that the shard manager sets in its pods. */
    private Identity identity(Map<String, String> variables) {
        String name = shard != null
                ? shard
                : variables.getOrDefault("POD_NAME", (config + "-" + Configuration.hostName() + "-"
                        + ProcessHandle.current().pid()).toLowerCase(Locale.ROOT));
        return new Identity(namespace != null ? namespace : variables.getOrDefault("POD_NAMESPACE", "default"), config,
                name, shard == null ? variables.getOrDefault("POD_UID", "") : "", zone);
    }

    private static ShardWorker.Place place(KubernetesClient client, Identity identity) {
        ShardConfig found = client.resources(ShardConfig.class).inNamespace(identity.namespace())
                .withName(identity.config()).get();
        if (found == null) {
            throw new UserError("there is no ShardConfig " + identity.namespace() + "/" + identity.config()
                    + "; see kubectl get shardconfigs -A");
        }
        Problems problems = new Problems();
        Optional<ShardConfigSpec> wanted = found.read(problems);
        return new ShardWorker.Place(identity, found, wanted.orElseThrow(() -> new UserError(
                problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n")))), HAND_OVER_TIMEOUT);
    }
}
