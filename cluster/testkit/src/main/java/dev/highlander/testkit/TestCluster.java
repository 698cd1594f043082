package dev.highlander.testkit;

import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * An in-process Kubernetes API server with in-memory storage, and real validation, watches and custom resources.
 * Objects change only when the test changes them, unless the cluster is started
 * {@linkplain #withControllers with controllers}.
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start()) {
 *     cluster.client().configMaps().inNamespace("default").resource(map).create();
 * }
 * }</pre>
 * Calls need no network. {@link #kubeconfig} and {@link #url} open a TLS port on loopback for {@code kubectl} and other
 * programs.
 */
public final class TestCluster implements AutoCloseable {
    private static final TrustedUser ADMIN = new TrustedUser("test-admin",
            List.of("system:masters", "system:authenticated"));
    private static final NodeStreams SIMULATED_LOGS = (node, _) -> new ByteArrayInputStream(
            ("node " + node + " is simulated and runs no process\n").getBytes(StandardCharsets.UTF_8));

    private final Deque<AutoCloseable> closed = new ArrayDeque<>();
    private final Queue<KubernetesClient> handedOut = new ConcurrentLinkedQueue<>();
    private final Store store;
    private final ApiServer server;
    private final LocalClients clients;
    /** The controllers' client. No test gets it, because a test may close its clients. */
    private final KubernetesClient admin;
    private final TimeSource time;
    // Guarded by this.
    private @Nullable TestListener listener;

    private TestCluster(Options options) {
        if (options.time() != null) {
            time = options.time();
        } else {
            SystemTime own = new SystemTime("test-cluster-timer");
            closed.push(own);
            time = own;
        }
        store = MemoryStore.open(options.store());
        closed.push(store);
        ApiServerOptions serving = ApiServerOptions.defaults(time).withClock(options.clock())
                .withServices(options.services());
        server = ApiServer.over(store, options.nodes() == null ? serving : serving.withNodes(options.nodes()));
        closed.push(server);
        clients = new LocalClients(server.handler());
        admin = clients.client(ADMIN);
        closed.push(admin);
        for (String namespace : options.namespaces()) {
            admin.resource(new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build())
                    .createOr(_ -> null);
        }
    }

    /**
     * A test cluster's settings.
     *
     * @param clock for the timestamps of objects
     * @param time for watches and timeouts; null for the system's clock
     * @param store the store's limits, such as the length of its history
     * @param namespaces created at the start
     * @param nodes reaches nodes that the test runs, for logs and exec; null if there are none
     * @param services the ranges of cluster IPs and node ports
     */
    public record Options(InstantSource clock, @Nullable TimeSource time, StoreOptions store,
            List<String> namespaces, @Nullable NodeStreams nodes, ServiceAddresses services) {
        public Options {
            namespaces = List.copyOf(namespaces);
        }

        /** Returns options with the system clocks, the default store limits and the standard namespaces. */
        public static Options defaults() {
            return new Options(InstantSource.system(), null, StoreOptions.defaults(),
                    List.of("default", "kube-system", "kube-public", "kube-node-lease"), null, ServiceAddresses.USUAL);
        }

        /** A copy that runs on a manual clock. */
        public Options in(ManualTime manual) {
            return new Options(manual.clock(), manual, store, namespaces, nodes, services);
        }

        /** A copy with different store options. */
        public Options withStore(StoreOptions other) {
            return new Options(clock, time, other, namespaces, nodes, services);
        }

        /** A copy that serves logs and exec through the given node streams. */
        public Options withNodeStreams(NodeStreams others) {
            return new Options(clock, time, store, namespaces, others, services);
        }

        /**
         * A copy with different cluster IP and node port ranges. Clusters that proxy Services on the same machine need
         * distinct ranges.
         */
        public Options withServiceAddresses(ServiceAddresses others) {
            return new Options(clock, time, store, namespaces, nodes, others);
        }
    }

    /** Starts an empty cluster. */
    public static TestCluster start() {
        return new TestCluster(Options.defaults());
    }

    /** Starts an empty cluster with the given options. */
    public static TestCluster start(Options options) {
        return new TestCluster(options);
    }

    /**
     * A cluster with Kubernetes' controllers, so that garbage is collected and Deployments get pods; returns when they are ready. Needs
     * {@code dev.highlander:highlander-testkit-controllers}.
     *
     * @param nodes how many simulated nodes, {@code node-1} and up, on which pods become ready without running anything; with 0, pods stay pending
     */
    public static TestCluster withControllers(int nodes) {
        return withControllers(nodes, Options.defaults());
    }

    /** Like {@link #withControllers(int)}, with other options. */
    public static TestCluster withControllers(int nodes, Options options) {
        if (nodes < 0) {
            throw new IllegalArgumentException("nodes: " + nodes + ", expected 0 or more");
        }
        ClusterControllers controllers = ServiceLoader.load(ClusterControllers.class).findFirst()
                .orElseThrow(() -> new IllegalStateException("controllers and nodes are not on the class path;"
                        + " add the test dependency dev.highlander:highlander-testkit-controllers"));
        TestCluster cluster = new TestCluster(
                nodes > 0 && options.nodes() == null ? options.withNodeStreams(SIMULATED_LOGS) : options);
        try {
            cluster.closed.push(controllers.start(cluster.admin, nodes, cluster.time, options.clock()));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns a new client of an administrator. Closing it affects no other; the cluster closes those that are left. */
    public KubernetesClient client() {
        return newClient(ADMIN);
    }

    /**
     * Like {@link #client()}, for another user.
     *
     * @param user the user's name, for example {@code system:serviceaccount:default:app}
     * @param groups the user's groups; {@code system:authenticated} is added
     */
    public KubernetesClient client(String user, String... groups) {
        List<String> all = new java.util.ArrayList<>(List.of(groups));
        all.add("system:authenticated");
        return newClient(new TrustedUser(user, all));
    }

    private KubernetesClient newClient(TrustedUser user) {
        KubernetesClient client = clients.client(user);
        handedOut.add(client);
        return client;
    }

    /** The request handler, for other transports. */
    public Handler handler() {
        return server.handler();
    }

    /** Returns the underlying store, for inspecting it without the API. */
    public Store store() {
        return store;
    }

    /** Compacts the store's whole history, so that clients with an old resourceVersion must relist. */
    public void compact() {
        store.compact(store.view().revision());
    }

    /**
     * Returns an administrator's kubeconfig, which is deleted on close. The first call of this method or {@link #url}
     * opens the TLS port.
     */
    public Path kubeconfig() throws IOException {
        return listener().kubeconfig();
    }

    /** Returns the API server's URL, for example {@code https://127.0.0.1:41234}. */
    public URI url() throws IOException {
        return listener().url();
    }

    private synchronized TestListener listener() throws IOException {
        TestListener open = listener;
        if (open == null) {
            open = TestListener.open(server.handler());
            closed.push(open);
            listener = open;
        }
        return open;
    }

    /** Stops watches and listeners and discards all data. Idempotent. */
    @Override
    public synchronized void close() {
        while (!handedOut.isEmpty()) {
            closed.push(handedOut.remove());
        }
        IllegalStateException failure = null;
        while (!closed.isEmpty()) {
            try {
                closed.pop().close();
            } catch (Exception e) {
                // Continue closing the others.
                failure = failure == null
                        ? new IllegalStateException("the test cluster did not close cleanly")
                        : failure;
                failure.addSuppressed(e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
