package dev.highlander.app.shards;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.ConnectionOptions;
import dev.highlander.app.connect.HealthPort;
import dev.highlander.app.connect.PartOptions;
import dev.highlander.app.connect.ShardApiCheck;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.ManagerSettings;
import dev.highlander.sharding.manager.ShardManager;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.exporter.httpserver.MetricsHandler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs the shard manager by itself. */
@Command(name = "manager", mixinStandardHelpOptions = true, description = {
    "Runs the shard manager, which starts the workers of each ShardConfig and assigns their keys.",
    "Of several instances, one leads and the others are standbys. \"highlander up\" includes one."}, footer = {"",
        "Examples:", "  highlander shards manager --kubeconfig shards.kubeconfig",
        "  highlander shards manager --kubeconfig shards.kubeconfig --worker-image registry.example/highlander:1"})
public final class ShardManagerCommand implements Callable<Integer> {
    @Mixin
    PartOptions options = new PartOptions();

    @Option(names = "--worker-image", paramLabel = "IMAGE", description = "The image of workers whose ShardConfig names none. Default: ${DEFAULT-VALUE}.")
    String image = ManagerSettings.DEFAULT.image();

    @Option(names = "--worker-command", paramLabel = "WORD", arity = "1..*", description = "The workers' command; \"--config NAME\" is added. Default: highlander shards worker.")
    List<String> command = ManagerSettings.DEFAULT.command();

    @Option(names = "--audit-log", paramLabel = "FILE", description = "A file that records each decision as a line of JSON. Default: standard output.")
    @Nullable
    Path auditLog;

    @Option(names = "--metrics-port", paramLabel = "PORT", description = "Serve metrics on this loopback port; 0 picks a free one. Default: none.")
    @Nullable
    Integer metricsPort;

    @Option(names = "--health-port", paramLabel = "PORT", description = "Serve /healthz, /readyz and /metrics on this port of all addresses; 0 picks a free one. Default: none.")
    @Nullable
    Integer healthPort;

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ManagerSettings settings = new ManagerSettings(image, command, ManagerSettings.DEFAULT.gathering());
        Output output = new Output(spec.commandLine().getOut());
        try (Closing closing = new Closing()) {
            PrometheusRegistry registry = new PrometheusRegistry();
            ShardMetrics metrics = new ShardMetrics(registry);
            if (metricsPort != null) {
                int port = closing.add("metrics", serveMetrics(metricsPort, registry)).getPort();
                output.line("metrics at http://127.0.0.1:" + port + "/metrics");
            }
            AtomicReference<Optional<ShardManager>> latest = new AtomicReference<>(Optional.empty());
            if (healthPort != null) {
                ShardApiCheck ready = closing.add("readiness",
                        ShardApiCheck
                                .start(closing.add("client", ConnectionOptions.connect(options.connection.config()))));
                HealthPort health = closing.add("health", new HealthPort(HealthPort.everywhere(healthPort),
                        () -> latest.get().filter(manager -> !manager.isLive())
                                .map(_ -> "the work on a ShardConfig hangs"),
                        ready));
                health.serve("/metrics", new MetricsHandler(registry));
                output.line("health on port " + health.port());
            }
            Consumer<String> lines = auditLog == null
                    ? output::line
                    : closing.add("audit log", new PrintStream(new FileOutputStream(auditLog.toFile(), true), true,
                            StandardCharsets.UTF_8))::println;
            return options.run("shard-manager", output, (client, time, clock) -> {
                ShardManager manager = ShardManager.start(client, settings,
                        ManagerListener.all(metrics, new AuditLog(options.name(), clock, lines)), time, clock);
                latest.set(Optional.of(manager));
                return manager;
            });
        }
    }

    /** Listens on loopback, for a scraper on the same machine or in the same pod. Port 0 takes any free port. */
    static HTTPServer serveMetrics(int port, PrometheusRegistry registry) throws IOException {
        try {
            return HTTPServer.builder().inetAddress(InetAddress.getLoopbackAddress()).port(port).registry(registry)
                    .buildAndStart();
        } catch (BindException _) {
            throw new UserError("port " + port + " is taken; choose another with --metrics-port");
        }
    }
}
