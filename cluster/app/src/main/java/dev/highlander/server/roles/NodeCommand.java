package dev.highlander.server.roles;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Configuration;
import dev.highlander.app.cli.ForcedStop;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.Periodic;
import dev.highlander.app.cli.ProgramLimitOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Version;
import dev.highlander.app.connect.ConnectionOptions;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.identity.Authenticator;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.controllers.volume.LocalVolumes;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.ShutdownGrace;
import dev.highlander.controlplane.node.internal.HostOptions;
import dev.highlander.controlplane.node.network.ServiceNetwork;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.Tls;
import dev.highlander.server.node.LocalNodes;
import dev.highlander.server.node.NodeLocks;
import dev.highlander.server.node.PodRangeOption;
import dev.highlander.server.node.RuntimeChoice;
import dev.highlander.server.node.RuntimeKind;
import dev.highlander.server.node.Runtimes;
import dev.highlander.server.node.ServiceRangeOption;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a standalone node agent. */
@Command(name = "node", mixinStandardHelpOptions = true, description = {
    "Runs the node agent (kubelet) against a separate API server.",
    "Ctrl-C stops its containers gracefully; after kill -9 the next start adopts them."}, footer = {"",
        "Examples:",
        "  highlander kubeconfig node:w1 --address 10.0.0.7 --out w1.kubeconfig     on the API server's machine",
        "  highlander node --kubeconfig w1.kubeconfig --address 10.0.0.7            on the node"})
public final class NodeCommand implements Callable<Integer> {
    private static final String USER = "system:node:";

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Option(names = "--address", paramLabel = "ADDRESS", defaultValue = "127.0.0.1", description = "The address at which API servers reach this node. Default: 127.0.0.1.")
    String address = "127.0.0.1";

    @Option(names = "--port", paramLabel = "PORT", defaultValue = "10250", description = "The port for logs, exec and port-forward; 0 picks a free one. Default: 10250.")
    int port;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The node's data directory. Default: ~/.highlander-node-NAME.")
    @Nullable
    Path dataDirectory;

    @Option(names = "--runtime", paramLabel = "KIND", defaultValue = "AUTO", description = "The container runtime: ${COMPLETION-CANDIDATES}. Default: docker if an engine responds, else host, on which a pod with an image waits.")
    RuntimeKind runtime = RuntimeKind.AUTO;

    @Option(names = "--pod-manifest-path", paramLabel = "DIR", description = "A directory of static pod manifests.")
    @Nullable
    Path manifests;

    @Option(names = "--eviction-hard", paramLabel = "LIMITS", defaultValue = "memory.available<100Mi,nodefs.available<10%", description = "The memory and disk thresholds below which pods are evicted. Default: memory.available<100Mi,nodefs.available<10%%.")
    String eviction = "";

    @Option(names = "--shutdown-grace-period", paramLabel = "SECONDS", defaultValue = "45", description = "The time for all pods to terminate when the node shuts down. Default: 45.")
    int shutdownSeconds;

    @Option(names = "--shutdown-grace-period-critical-pods", paramLabel = "SECONDS", defaultValue = "10", description = "The part of that time reserved for critical pods, which terminate last. Default: 10.")
    int criticalSeconds;

    @Mixin
    ServiceRangeOption serviceRange = new ServiceRangeOption();

    @Mixin
    PodRangeOption podRange = new PodRangeOption();

    @Mixin
    ProgramLimitOptions limits = new ProgramLimitOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (connection.kubeconfig == null) {
            throw new UserError("--kubeconfig is missing; expected one of a node, made by \"highlander kubeconfig node:"
                    + Configuration.hostName() + "\"");
        }
        Path kubeconfig = connection.kubeconfig;
        Config config = connection.config();
        ShutdownGrace grace = grace();
        Thresholds thresholds = thresholds();
        RuntimeChoice requested = podRange.choose(runtime, serviceRange.range());
        RuntimeChoice choice = new RuntimeChoice(requested.kind(), requested.podRange(), requested.logs(),
                HostOptions.within(limits.limits()));
        Output output = new Output(spec.commandLine().getOut());
        return Foreground.run(stop -> {
            InstantSource clock = InstantSource.system();
            try (Closing closing = new Closing()) {
                SystemTime time = closing.add("time", new SystemTime("node-timer"));
                Tls tls = NodeCertificate.read(config, kubeconfig);
                String name = name(tls.chain().getFirst());
                NodeRenewal.requireUnexpired(tls.chain().getFirst(), kubeconfig, clock.instant());
                KubernetesClient client = closing.add("client", ConnectionOptions.connect(config));
                closing.add("renewal", Periodic.start("node-renewal", NodeRenewal.INTERVAL, time,
                        new NodeRenewal(client, kubeconfig, connection::config, clock)));
                Path directory = dataDirectory != null
                        ? dataDirectory
                        : HomeDirectory.current().resolve(".highlander-node-" + name);
                Files.createDirectories(directory);
                NodeLocks locks = closing.add("leases", new NodeLocks(directory, time, clock));
                locks.connect(client, name);
                LocalNodes self = new LocalNodes(clock);
                HttpServer kubeletServer = closing.add("door", kubeletServer(tls, name, self));
                closing.add("certificate",
                        NodeCertificate.follow(kubeconfig, connection::config, tls, kubeletServer, time));
                ServiceNetwork services = closing.add("services",
                        ServiceNetwork.start(client, name, serviceRange.range(), clock, time));
                ContainerRuntime containers = closing.add("runtime",
                        new Runtimes(directory, System.getenv(), clock,
                                Optional.of(URI.create(client.getConfiguration().getMasterUrl()))).open(choice));
                NodeOptions options = new NodeOptions(name, address, directory,
                        KubernetesVersion.gitVersion(Version.text()), Map.of(), NodeOptions.DEFAULT_PODS).with(services)
                        .with(locks)
                        .withDoor(kubeletServer.port()).evictingAt(thresholds);
                NodeAgent agent = closing.add("node", NodeAgent.start(client, containers,
                        manifests == null ? options : options.withManifests(manifests), clock, time));
                self.add(name, agent);
                closing.add("volumes", LocalVolumes.start(client, name, directory.resolve("volumes"), time, clock));
                output.line("Highlander " + Version.text() + ": node " + name + " (" + containers.version() + ") of "
                        + client.getMasterUrl() + ", listening on " + address + ":" + kubeletServer.port());
                stop.await();
                CompletionStage<?> forced = ForcedStop.onNextInterrupt();
                output.line("stopping: each container has its grace period to finish; Ctrl-C kills them");
                agent.drain(grace, line -> output.leadership(clock.instant(), name + " is " + line), forced);
            }
        });
    }

    private ShutdownGrace grace() {
        try {
            return new ShutdownGrace(Duration.ofSeconds(shutdownSeconds), Duration.ofSeconds(criticalSeconds));
        } catch (IllegalArgumentException e) {
            throw new UserError("--shutdown-grace-period: " + e.getMessage());
        }
    }

    private Thresholds thresholds() {
        try {
            return Thresholds.parse(eviction);
        } catch (IllegalArgumentException e) {
            throw new UserError("--eviction-hard " + e.getMessage());
        }
    }

    /** The node name in the certificate, which is the only one that it is authorized for. */
    private static String name(X509Certificate certificate) {
        String user = Authenticator.subject(certificate).name();
        if (!user.startsWith(USER)) {
            throw new UserError("--kubeconfig: it belongs to user '" + user + "'; expected one of a node, made by "
                    + "\"highlander kubeconfig node:" + Configuration.hostName() + "\"");
        }
        return user.substring(USER.length());
    }

    private HttpServer kubeletServer(Tls tls, String name, LocalNodes self) throws IOException {
        try {
            return HttpServer.start(new InetSocketAddress(address, port), tls, HttpLimits.defaults(),
                    self.kubeletApi(name));
        } catch (BindException e) {
            throw new UserError("port " + port + " of " + address + " is unavailable (" + e.getMessage()
                    + "); choose another with --port, or an address of this machine with --address");
        }
    }
}
