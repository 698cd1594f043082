package dev.highlander.bench.election;

import dev.highlander.ownership.kubernetes.KubernetesLeaseOptions;
import dev.highlander.ownership.kubernetes.KubernetesLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStore;
import dev.highlander.ownership.postgres.PostgresLeaseStoreConfig;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.session.SessionLeaseStore;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The address of a lease store: a URI of {@link RedisLeaseStoreConfig} such as {@code redis://…}, a URL of
 * {@link PostgresLeaseStoreConfig} such as {@code postgres://…}, or {@code
 * kubernetes:KUBECONFIG[?server=URL][#NAMESPACE]}. The prefix {@code sessions+} holds the leases in sessions.
 *
 * <p>{@link #text()} includes the password, if any, and {@code toString} does not.
 */
public sealed interface StoreAddress {
    /** The full address. Do not log it: it may contain a password. */
    String text();

    /**
     * The server's host and port; empty if there are several servers, or TLS hostname verification rules out a proxy.
     */
    Optional<InetSocketAddress> socket();

    /** The address of the same server through a proxy on a loopback port. Requires a {@link #socket()}. */
    StoreAddress through(int port);

    /**
     * Opens the store with a request timeout of a quarter of the TTL, limited to between 50 ms and 1 s.
     *
     * @param ttl the leases' TTL
     * @param time must outlive the store
     */
    OpenedStore open(Duration ttl, TimeSource time);

    /**
     * Parses an address.
     *
     * @throws IllegalArgumentException if it is invalid; the message omits the password
     */
    static StoreAddress parse(String text) {
        if (text.startsWith(InSessions.PREFIX)) {
            return new InSessions(parse(text.substring(InSessions.PREFIX.length())));
        }
        if (text.startsWith("kubernetes:")) {
            return Kubernetes.parse(text);
        }
        if (text.startsWith("redis")) {
            return new Redis(text);
        }
        if (text.startsWith("postgres") || text.startsWith("jdbc:postgres")) {
            return new Postgres(text);
        }
        int end = text.indexOf(':');
        throw new IllegalArgumentException("store: '" + (end < 0 ? "?" : text.substring(0, end)) + ":…'"
                + ", expected redis://…, postgres://… or kubernetes:KUBECONFIG");
    }

    private static Duration timeout(Duration ttl) {
        Duration quarter = ttl.dividedBy(4);
        Duration least = Duration.ofMillis(50);
        Duration most = Duration.ofSeconds(1);
        return quarter.compareTo(least) < 0 ? least : quarter.compareTo(most) > 0 ? most : quarter;
    }

    /** The host and port of a URI; empty unless it has exactly one host. */
    private static Optional<InetSocketAddress> socket(String text, int defaultPort) {
        try {
            URI uri = new URI(text);
            return uri.getHost() == null
                    ? Optional.empty()
                    : Optional.of(InetSocketAddress.createUnresolved(uri.getHost(),
                            uri.getPort() < 0 ? defaultPort : uri.getPort()));
        } catch (java.net.URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static String moved(String text, int port) {
        URI uri = URI.create(text);
        return uri.getScheme() + "://" + (uri.getRawUserInfo() == null ? "" : uri.getRawUserInfo() + "@") + "127.0.0.1:"
                + port + uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
    }

    /**
     * A Redis server.
     *
     * @param uri its URI, including any password
     */
    record Redis(String uri) implements StoreAddress {
        private static final int PORT = 6379;

        /** Checks the URI. */
        public Redis {
            RedisLeaseStoreConfig.of(uri);
        }

        @Override
        public String text() {
            return uri;
        }

        @Override
        public Optional<InetSocketAddress> socket() {
            return uri.startsWith("redis://") ? StoreAddress.socket(uri, PORT) : Optional.empty();
        }

        @Override
        public StoreAddress through(int port) {
            return new Redis(moved(uri, port));
        }

        @Override
        public OpenedStore open(Duration ttl, TimeSource time) {
            Duration timeout = timeout(ttl);
            RedisLeaseStoreConfig config = RedisLeaseStoreConfig.builder(uri).commandTimeout(timeout)
                    .connectTimeout(timeout).restartWait(false).build();
            return new OpenedStore(RedisLeaseStore.open(config, time), () -> {});
        }

        @Override
        public String toString() {
            return RedisLeaseStoreConfig.of(uri).toString().replaceFirst(" .*", "");
        }
    }

    /**
     * A PostgreSQL database.
     *
     * @param url its URL, including any password
     */
    record Postgres(String url) implements StoreAddress {
        private static final int PORT = 5432;

        /** Checks the URL. */
        public Postgres {
            PostgresLeaseStoreConfig.of(url);
        }

        @Override
        public String text() {
            return url;
        }

        @Override
        public Optional<InetSocketAddress> socket() {
            return url.contains("sslmode=verify-full")
                    ? Optional.empty()
                    : StoreAddress.socket(withoutJdbc(), PORT);
        }

        @Override
        public StoreAddress through(int port) {
            return new Postgres(moved(withoutJdbc(), port));
        }

        private String withoutJdbc() {
            return url.startsWith("jdbc:") ? url.substring("jdbc:".length()) : url;
        }

        @Override
        public OpenedStore open(Duration ttl, TimeSource time) {
            PostgresLeaseStoreConfig config = PostgresLeaseStoreConfig.builder(url).responseTimeout(timeout(ttl))
                    .connectTimeout(Duration.ofSeconds(1)).restartWait(false).build();
            return new OpenedStore(PostgresLeaseStore.open(config, time), () -> {});
        }

        @Override
        public String toString() {
            return PostgresLeaseStoreConfig.of(url).toString().replaceFirst(" .*", "");
        }
    }

    /**
     * A store in which each process holds its leases in a session.
     *
     * @param store the underlying store
     */
    record InSessions(StoreAddress store) implements StoreAddress {
        private static final String PREFIX = "sessions+";
        private static final String HOLDER = "highlander-bench";

        @Override
        public String text() {
            return PREFIX + store.text();
        }

        @Override
        public Optional<InetSocketAddress> socket() {
            return store.socket();
        }

        @Override
        public StoreAddress through(int port) {
            return new InSessions(store.through(port));
        }

        @Override
        public OpenedStore open(Duration ttl, TimeSource time) {
            OpenedStore opened = store.open(ttl, time);
            return new OpenedStore(SessionLeaseStore.over(opened.store(), time, HOLDER), opened.client());
        }

        @Override
        public String toString() {
            return store + " in sessions";
        }
    }

    /**
     * A Kubernetes API server.
     *
     * @param kubeconfig the file whose current context is used
     * @param server overrides the file's server URL; may be null
     * @param namespace the namespace of the Lease objects
     */
    record Kubernetes(Path kubeconfig, @Nullable URI server, String namespace) implements StoreAddress {
        private static final String SERVER = "?server=";

        /** Checks namespace and file. */
        public Kubernetes {
            KubernetesLeaseOptions.in(namespace);
            if (!Files.isReadable(kubeconfig)) {
                throw new IllegalArgumentException(
                        "kubeconfig: " + kubeconfig + ", expected a file that can be read");
            }
        }

        private static Kubernetes parse(String text) {
            String rest = text.substring("kubernetes:".length());
            int hash = rest.lastIndexOf('#');
            String namespace = hash < 0 ? "default" : rest.substring(hash + 1);
            String place = hash < 0 ? rest : rest.substring(0, hash);
            int at = place.lastIndexOf(SERVER);
            return new Kubernetes(Path.of(at < 0 ? place : place.substring(0, at)),
                    at < 0 ? null : URI.create(place.substring(at + SERVER.length())), namespace);
        }

        @Override
        public String text() {
            return "kubernetes:" + kubeconfig.toAbsolutePath() + (server == null ? "" : SERVER + server) + "#"
                    + namespace;
        }

        @Override
        public Optional<InetSocketAddress> socket() {
            return StoreAddress.socket(config().getMasterUrl(), 443);
        }

        @Override
        public StoreAddress through(int port) {
            return new Kubernetes(kubeconfig, URI.create("https://127.0.0.1:" + port), namespace);
        }

        private Config config() {
            Config config = Config.fromKubeconfig(kubeconfig.toFile());
            return server == null ? config : new ConfigBuilder(config).withMasterUrl(server.toString()).build();
        }

        @Override
        public OpenedStore open(Duration ttl, TimeSource time) {
            Duration timeout = timeout(ttl);
            KubernetesClient client = client(timeout);
            return new OpenedStore(new KubernetesLeaseStore(client,
                    KubernetesLeaseOptions.in(namespace).withRequestTimeout(timeout), time, InstantSource.system()),
                    client::close);
        }

        /**
         * Creates a client that never retries.
         *
         * @param timeout the connect timeout
         */
        public KubernetesClient client(Duration timeout) {
            Config config = new ConfigBuilder(config()).withRequestRetryBackoffLimit(0)
                    .withConnectionTimeout((int) timeout.toMillis()).build();
            return new KubernetesClientBuilder().withConfig(config).withHttpClientFactory(new JdkHttpClientFactory())
                    .build();
        }

        @Override
        public String toString() {
            return config().getMasterUrl() + " namespace " + namespace;
        }
    }
}
