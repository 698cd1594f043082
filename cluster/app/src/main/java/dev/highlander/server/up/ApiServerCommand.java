package dev.highlander.server.up;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Foreground;
import dev.highlander.app.cli.HomeDirectory;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.Version;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.aggregation.FrontProxy;
import dev.highlander.controlplane.apiserver.fairness.FlowLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.metrics.StoreMetrics;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.node.network.ServiceRange;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.postgres.PostgresStoreConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.ClusterPki;
import dev.highlander.server.keys.ClusterKeys;
import dev.highlander.server.node.AllNodes;
import dev.highlander.server.node.LocalNodes;
import dev.highlander.server.node.ServiceRangeOption;
import dev.highlander.server.store.DataDirectory;
import dev.highlander.server.store.LostChanges;
import dev.highlander.server.store.SharedStoreOptions;
import dev.highlander.server.store.Storage;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a standalone API server. */
@Command(name = "apiserver", mixinStandardHelpOptions = true, description = {
    "Runs only an API server.",
    "With PostgreSQL, several servers can share one cluster.",
    "Without it, objects are stored in the data directory, and this is the cluster's only server."}, footer = {"",
        "Examples:",
        "  highlander apiserver --data-dir /var/lib/highlander",
        "  highlander apiserver --store postgres://me:secret@db/cluster --events redis://cache",
        "  highlander kubeconfig scheduler --out s.kubeconfig && highlander scheduler --kubeconfig s.kubeconfig", "",
        "All servers of a cluster need the same CA and keys: share the --pki directory, or copy it first."})
public final class ApiServerCommand implements Callable<Integer> {
    @Mixin
    SharedStoreOptions sharedStore = new SharedStoreOptions();

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The data directory, for certificates, the kubeconfig and the journal. Default: ~/.highlander.")
    @Nullable
    Path dataDirectory;

    @Option(names = "--pki", paramLabel = "DIR", description = "The directory of the cluster's CA and keys. Default: pki in the data directory.")
    @Nullable
    Path pki;

    @Option(names = "--api-port", paramLabel = "PORT", defaultValue = "6443", description = "The port; 0 picks a free one. Default: 6443.")
    int port;

    @Option(names = "--bind", paramLabel = "ADDRESS", defaultValue = "127.0.0.1", description = "The address to listen on; 0.0.0.0 for all. Default: 127.0.0.1.")
    String bind = "127.0.0.1";

    @Option(names = "--name", paramLabel = "NAME", description = "An additional host name or IP address for the server's certificate; repeatable.")
    List<String> names = new ArrayList<>();

    @Mixin
    ServiceRangeOption serviceRange = new ServiceRangeOption();

    @Mixin
    FlowLimitsOptions flow = new FlowLimitsOptions();

    @Mixin
    StorageQuotaOption quota = new StorageQuotaOption();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Storage storage = sharedStore.config(System.getenv()).<Storage>map(Storage.Shared::new)
                .orElseGet(Storage.Journal::new);
        if (port < 0 || port > 65535) {
            throw new UserError("--api-port " + port + ": expected a port from 1 to 65535, or 0 for any that is free");
        }
        InetSocketAddress address = new InetSocketAddress(address(), port);
        FlowLimits limits = flow.limits();
        Output output = new Output(spec.commandLine().getOut());
        return Foreground.run(stop -> {
            try (DataDirectory directory = DataDirectory.take(dataDirectory != null
                    ? dataDirectory
                    : HomeDirectory.current().data());
                    Closing closing = new Closing()) {
                HttpServer server = start(closing, directory, storage, address, limits);
                output.line("Highlander " + Version.text() + ": API server at https://" + bind + ":" + server.port()
                        + " over " + (storage instanceof Storage.Shared(PostgresStoreConfig database)
                                ? database
                                : directory.resolve("store"))
                        + ", kubeconfig " + directory.resolve("kubeconfig"));
                stop.await();
                output.line("stopping");
            } catch (StoreException e) {
                throw new UserError(String.valueOf(e.getMessage()));
            }
        });
    }

    private InetAddress address() {
        try {
            return InetAddress.getByName(bind);
        } catch (UnknownHostException e) {
            throw new UserError("--bind " + bind + ": expected an address of this machine");
        }
    }

    private HttpServer start(Closing closing, DataDirectory directory, Storage storage,
            InetSocketAddress address, FlowLimits limits) throws IOException, InterruptedException {
        InstantSource clock = InstantSource.system();
        SystemTime time = closing.add("time", new SystemTime("apiserver-timer"));
        ServiceRange services = serviceRange.range();
        names.add(services.apiServer());
        Path keyFolder = pki != null ? pki : directory.resolve("pki");
        ClusterPki keys = keys(keyFolder, clock);
        PrometheusRegistry metrics = new PrometheusRegistry();
        Store store = closing.add("store", storage.open(directory,
                EmbeddedCluster.storeOptions(Runtime.getRuntime().maxMemory()).observedBy(new StoreMetrics(metrics)),
                new LostChanges(() -> "", clock)));
        ClusterKeys.of(keys).bind(store, keyFolder, sharedStore.replaceKeys);
        AllNodes allNodes = closing.add("node connections", new AllNodes(new LocalNodes(clock), keys));
        ApiServer api = closing.add("API server",
                ApiServer.over(store, EmbeddedCluster.options(keys, services, allNodes, metrics, time, clock)
                        .withLimits(limits).withStorageQuota(quota.bytes())));
        closing.add("policy status", api.checkPolicies());
        allNodes.findBy(
                closing.add("client", EmbeddedCluster.client(new LocalClients(api.handler()), "system:apiserver")));
        HttpServer server = closing.add("https", EmbeddedCluster.listen(address, keys, api));
        closing.add("certificates", Certificates.keep(keys, server, directory.resolve("kubeconfig"), metrics, time));
        return server;
    }

    /** Opens the PKI under a lock, so that servers starting concurrently do not each create a CA. */
    private ClusterPki keys(Path folder, InstantSource clock) throws IOException {
        Files.createDirectories(folder);
        try (FileChannel channel = FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE); FileLock _ = channel.lock()) {
            ClusterPki keys = ClusterPki.open(folder, names, clock);
            // These are created lazily, so create them under the lock.
            keys.serviceAccountKey();
            keys.client("admin", "highlander-admin", List.of("system:masters"));
            keys.client(FrontProxy.NAME, FrontProxy.NAME, List.of());
            return keys;
        }
    }
}
