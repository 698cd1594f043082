package dev.highlander.controlplane.apiserver.options;

import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.aggregation.FrontProxy;
import dev.highlander.controlplane.apiserver.fairness.FlowLimits;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The API server's configuration. Immutable: each {@code with…} method returns a modified copy. */
public final class ApiServerOptions {
    private final TimeSource time;
    private final RandomGenerator random = RandomGenerator.getDefault();
    private final Authorizer authorizer = new GroupAuthorizer();
    private InstantSource clock = InstantSource.system();
    private KeyPair signing;
    private ServiceAddresses services = ServiceAddresses.USUAL;
    private NodeStreams nodes = (node, _) -> {
        throw new NodeStreams.NoSuchLogException("no connection to node " + node + " is known");
    };
    private FlowLimits limits = FlowLimits.DEFAULT;
    private PrometheusRegistry metrics = new PrometheusRegistry();
    private String version = "dev";
    private long storageQuota = Long.MAX_VALUE;
    private int bodyBytes = 256 << 20;
    private boolean serviceAccountAdmission = true;
    private @Nullable FrontProxy proxy;
    private Supplier<Optional<Credential>> proxyCredential = Optional::empty;
    private @Nullable CertificateAuthority authority;

    private ApiServerOptions(TimeSource time, KeyPair signing) {
        this.time = time;
        this.signing = signing;
    }

    /**
     * Returns the defaults: the system clock, an ephemeral signing key, the group authorizer and no connection to
     * nodes.
     *
     * @param time the monotonic clock for watches and metrics
     */
    public static ApiServerOptions defaults(TimeSource time) {
        return new ApiServerOptions(time, signingKey());
    }

    private static KeyPair signingKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has P-256", e);
        }
    }

    /** Must copy every field that has a {@code with…} method. */
    private ApiServerOptions with(Consumer<ApiServerOptions> change) {
        ApiServerOptions copy = new ApiServerOptions(time, signing);
        copy.clock = clock;
        copy.services = services;
        copy.nodes = nodes;
        copy.limits = limits;
        copy.metrics = metrics;
        copy.version = version;
        copy.storageQuota = storageQuota;
        copy.bodyBytes = bodyBytes;
        copy.serviceAccountAdmission = serviceAccountAdmission;
        copy.proxy = proxy;
        copy.proxyCredential = proxyCredential;
        copy.authority = authority;
        change.accept(copy);
        return copy;
    }

    /** Sets the clock for object timestamps. */
    public ApiServerOptions withClock(InstantSource other) {
        return with(copy -> copy.clock = other);
    }

    /** Sets a persistent signing key for service account tokens, which must be an EC key on P-256. */
    public ApiServerOptions withSigning(KeyPair other) {
        return with(copy -> copy.signing = other);
    }

    /** Sets the ranges for cluster IPs and node ports. */
    public ApiServerOptions withServices(ServiceAddresses other) {
        return with(copy -> copy.services = other);
    }

    /** Sets the connection to nodes, for logs, exec, port-forward and resource metrics. */
    public ApiServerOptions withNodes(NodeStreams other) {
        return with(copy -> copy.nodes = other);
    }

    /** Sets the rate and concurrency limits. */
    public ApiServerOptions withLimits(FlowLimits other) {
        return with(copy -> copy.limits = other);
    }

    /** Sets the metrics registry. A {@code StoreMetrics} that observes the store should use the same one. */
    public ApiServerOptions withMetrics(PrometheusRegistry other) {
        return with(copy -> copy.metrics = other);
    }

    /** Sets the Highlander version that {@code /version} reports. */
    public ApiServerOptions withVersion(String other) {
        return with(copy -> copy.version = other);
    }

    /** Sets the front-proxy certificate and CA for aggregated API servers. */
    public ApiServerOptions withProxy(FrontProxy other) {
        return withProxy(other, other::own);
    }

    /** Sets a front proxy with certificate rotation. {@code current} is called for each request and must not block. */
    public ApiServerOptions withProxy(FrontProxy other, Supplier<Credential> current) {
        return with(copy -> {
            copy.proxy = other;
            copy.proxyCredential = () -> Optional.of(current.get());
        });
    }

    /** Limits the total size of stored objects, in bytes. There is no limit by default. */
    public ApiServerOptions withStorageQuota(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("storageQuota: " + bytes + ", expected 1 or more bytes");
        }
        return with(copy -> copy.storageQuota = bytes);
    }

    /** Limits the total size of request bodies in flight: at least 4 MiB, 256 MiB by default. */
    public ApiServerOptions withBodyBytes(int bytes) {
        if (bytes < 4 << 20) {
            throw new IllegalArgumentException(
                    "bodyBytes: " + bytes + ", expected 4 MiB or more, so that the largest request fits");
        }
        return with(copy -> copy.bodyBytes = bytes);
    }

    /** Sets the CA that signs approved CertificateSigningRequests. */
    public ApiServerOptions withAuthority(CertificateAuthority other) {
        return with(copy -> copy.authority = other);
    }

    /**
     * Enables or disables the {@code ServiceAccount} admission plugin, which requires a pod's account and mounts its
     * token.
     */
    public ApiServerOptions withServiceAccountAdmission(boolean enabled) {
        return with(copy -> copy.serviceAccountAdmission = enabled);
    }

    /** Whether the admission plugin {@code ServiceAccount} runs. */
    public boolean serviceAccountAdmission() {
        return serviceAccountAdmission;
    }

    /** The clock for object timestamps. */
    public InstantSource clock() {
        return clock;
    }

    /** The monotonic clock for watches and metrics. */
    public TimeSource time() {
        return time;
    }

    /** The source of generated names and of jitter in watch timeouts. */
    public RandomGenerator random() {
        return random;
    }

    /** Signs the tokens of service accounts. */
    public KeyPair signing() {
        return signing;
    }

    /** The authorizer that is consulted before the Node and RBAC authorizers. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** The ranges for cluster IPs and node ports. */
    public ServiceAddresses services() {
        return services;
    }

    /** The connection to nodes. */
    public NodeStreams nodes() {
        return nodes;
    }

    /** The rate and concurrency limits. */
    public FlowLimits limits() {
        return limits;
    }

    /** Where metrics are registered. */
    public PrometheusRegistry metrics() {
        return metrics;
    }

    /** The Highlander version that {@code /version} reports. */
    public String version() {
        return version;
    }

    /** The front-proxy identity, or null if there is none. */
    public @Nullable FrontProxy proxy() {
        return proxy;
    }

    /** The front proxy's current certificate; empty if there is no front proxy. */
    public Supplier<Optional<Credential>> proxyCredential() {
        return proxyCredential;
    }

    /** The limit on the size of all stored objects, in bytes. */
    public long storageQuota() {
        return storageQuota;
    }

    /** The limit on the bytes of request bodies in flight. */
    public int bodyBytes() {
        return bodyBytes;
    }

    /** The CA that signs CertificateSigningRequests, or null if they are not signed. */
    public @Nullable CertificateAuthority authority() {
        return authority;
    }
}
