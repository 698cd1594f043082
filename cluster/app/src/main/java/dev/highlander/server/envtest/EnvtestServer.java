package dev.highlander.server.envtest;

import dev.highlander.app.cli.Aside;
import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Version;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.controllers.defaults.ApiServiceController;
import dev.highlander.controlplane.controllers.volume.LocalVolumes;
import dev.highlander.controlplane.node.fleet.SimulatedFleet;
import dev.highlander.controlplane.node.fleet.Simulation;
import dev.highlander.controlplane.node.fleet.Span;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.scheduler.Scheduler;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.Pem;
import dev.highlander.pki.Tls;
import dev.highlander.server.node.SimulatedNodes;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** The API server over a store in memory, started with the flags and certificates of {@code kube-apiserver}. */
@Command(name = "kube-apiserver", hidden = true)
final class EnvtestServer implements Callable<Integer> {
    private static final int P256_BITS = 256;

    @Unmatched
    List<String> arguments = new ArrayList<>();

    @Spec
    CommandSpec spec;

    private final InstantSource clock = InstantSource.system();
    private final AtomicReference<@Nullable SimulatedFleet> fleet = new AtomicReference<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        KubeApiServerFlags flags = new KubeApiServerFlags(arguments);
        return Foreground.run(stop -> {
            try (Closing closing = new Closing()) {
                start(flags, closing);
                stop.await();
            }
        });
    }

    private void start(KubeApiServerFlags flags, Closing closing) throws IOException, InterruptedException {
        Path certificates = flags.get("cert-dir").map(Path::of).orElseThrow(
                () -> new UserError(
                        "--cert-dir is missing; expected the directory with apiserver.crt and apiserver.key"));
        String host = flags.get("bind-address").orElse("127.0.0.1");
        InetSocketAddress address = flags.get("secure-port", "a port",
                port -> new InetSocketAddress(host, Integer.parseInt(port))).orElse(new InetSocketAddress(host, 6443));
        ServiceRange services = flags.get("service-cluster-ip-range", "an IPv4 range such as 10.0.0.0/24",
                ServiceRange::parse).orElse(ServiceRange.parse("10.0.0.0/24"));
        Simulation nodes = simulation(flags);
        boolean simulated = nodes.nodes().getFirst().count() > 0;
        boolean controllers = simulated || flags.get("controllers").filter("true"::equals).isPresent();
        SystemTime time = closing.add("time", new SystemTime("envtest-timer"));
        ApiServerOptions options = options(flags, services, time);
        try (Aside aside = new Aside()) {
            Future<Tls> reading = aside.begin(tls(flags, certificates));
            ApiServer api = closing.add("API server", ApiServer.over(
                    closing.add("store", MemoryStore.open(StoreOptions.defaults())),
                    simulated ? options.withNodes(new SimulatedNodes(fleet::get)) : options));
            Tls tls = Aside.of(reading);
            flags.ignored().forEach(flag -> warn(flag + " is not supported, and is ignored"));
            closing.add("https", listen(address, tls, api));

            KubernetesClient client = closing.add("client", new LocalClients(api.handler())
                    .client(new TrustedUser("system:kube-controller-manager", List.of(GroupAuthorizer.COMPONENTS))));
            ApiServiceController.Place place = new ApiServiceController.Place("localhost",
                    address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : address.getAddress().getHostAddress(),
                    address.getPort(), services.apiServer());
            if (controllers) {
                closing.add("policy status", api.checkPolicies());
                closing.add("controllers", Controllers.start(client, Controllers.Options.DEFAULT
                        .withRootCa(Pem.encode(tls.chain().getLast())).withApiServer(place), time, clock));
            } else {
                ApiServiceController.createService(client, place);
            }
            if (simulated) {
                SimulatedFleet started = closing.add("nodes",
                        SimulatedFleet.start(client, nodes, KubernetesVersion.gitVersion(Version.text()), clock, time));
                fleet.set(started);
                closing.add("scheduler", Scheduler.start(client, Scheduler.Settings.DEFAULT, time, clock));
                closing.add("volumes", LocalVolumes.start(client, "simulated", started::has,
                        certificates.resolve("volumes"), time, clock));
            }
        }
    }

    private static Simulation simulation(KubeApiServerFlags flags) {
        Simulation nodes = flags.get("simulated-nodes", "a number of nodes",
                count -> Simulation.ofNodes(Integer.parseInt(count))).orElse(Simulation.ofNodes(0));
        return flags.get("simulated-jobs", "a time such as 2s", Span::parse).map(nodes::withJobsEndingAfter)
                .orElse(nodes);
    }

    private ApiServerOptions options(KubeApiServerFlags flags, ServiceRange services, SystemTime time)
            throws IOException {
        ApiServerOptions options = ApiServerOptions.defaults(time).withVersion(Version.text())
                .withServices(ServiceAddresses.USUAL.from(services.addresses().base(), services.addresses().size()));
        for (String plugin : flags.all("disable-admission-plugins")) {
            if (plugin.equals("ServiceAccount")) {
                options = options.withServiceAccountAdmission(false);
            } else {
                warn("the admission plugin " + plugin + " cannot be disabled");
            }
        }
        Optional<String> signingKey = flags.get("service-account-signing-key-file");
        Optional<String> signingCertificate = flags.get("service-account-key-file");
        if (signingKey.isPresent() && signingCertificate.isPresent()) {
            if (Pem.privateKey(Path.of(signingKey.get())) instanceof ECPrivateKey key
                    && key.getParams().getOrder().bitLength() == P256_BITS) {
                return options.withSigning(new KeyPair(
                        Pem.certificates(Path.of(signingCertificate.get())).getFirst().getPublicKey(), key));
            }
            warn("--service-account-signing-key-file is no P-256 key; tokens are signed with a generated one");
        }
        return options;
    }

    private static Callable<Tls> tls(KubeApiServerFlags flags, Path directory) {
        Path key = flags.get("tls-private-key-file").map(Path::of).orElse(directory.resolve("apiserver.key"));
        Path chain = flags.get("tls-cert-file").map(Path::of).orElse(directory.resolve("apiserver.crt"));
        Optional<Path> clients = flags.get("client-ca-file").map(Path::of);
        return () -> new Tls(Pem.privateKey(key), Pem.certificates(chain),
                clients.isPresent() ? Pem.certificates(clients.get()) : List.of());
    }

    private static HttpServer listen(InetSocketAddress address, Tls tls, ApiServer api) throws IOException {
        try {
            return HttpServer.start(address, tls, HttpLimits.defaults(), api.handler());
        } catch (BindException e) {
            throw new UserError("--secure-port " + address.getPort() + ": cannot listen at " + address.getHostString()
                    + ": " + e.getMessage());
        }
    }

    private void warn(String message) {
        spec.commandLine().getErr().println("highlander: " + message);
    }
}
