package dev.highlander.controlplane.apiserver.options;

import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.aggregation.FrontProxy;
import dev.highlander.controlplane.apiserver.fairness.FlowLimits;
import dev.highlander.controlplane.apiserver.http.pki.CertificateAuthority;
import dev.highlander.controlplane.apiserver.http.pki.Credential;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.ownership.time.TimeSource;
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

/** What an API server needs besides its store. Immutable: each {@code with…} gives another one. */
public final class ApiServerOptions {
    private final TimeSource time;
    private final RandomGenerator random = RandomGenerator.getDefault();
    private final Authorizer authorizer = new GroupAuthorizer();
    private InstantSource clock = InstantSource.system();
    private KeyPair signing;
    private ServiceAddresses services = ServiceAddresses.USUAL;
    private NodeStreams nodes = (node, _) -> {
        throw new NodeStreams.NoSuchLogException("no way to node " + node + " is known");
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
     * The usual: system clock and random numbers, a signing key for this process only, permissions by group, no nodes.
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

    /** All that has a {@code with…} is copied here. */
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

    /** The same with another clock to stamp objects by. */
    public ApiServerOptions withClock(InstantSource other) {
        return with(copy -> copy.clock = other);
    }

    /** The same with a key for service accounts' tokens that outlives this process: an EC key on P-256. */
    public ApiServerOptions withSigning(KeyPair other) {
        return with(copy -> copy.signing = other);
    }

    /** The same with other addresses and node ports for services. */
    public ApiServerOptions withServices(ServiceAddresses other) {
        return with(copy -> copy.services = other);
    }

    /** The same with another way to the nodes. */
    public ApiServerOptions withNodes(NodeStreams other) {
        return with(copy -> copy.nodes = other);
    }

    /** The same with other limits for clients. */
    public ApiServerOptions withLimits(FlowLimits other) {
        return with(copy -> copy.limits = other);
    }

    /** The same with another place for metrics; a {@code StoreMetrics} that observes the store registers there, too. */
    public ApiServerOptions withMetrics(PrometheusRegistry other) {
        return with(copy -> copy.metrics = other);
    }

    /** The same with another version of Highlander to tell. */
    public ApiServerOptions withVersion(String other) {
        return with(copy -> copy.version = other);
    }

    /** The same with a certificate by which servers of aggregated APIs know it, and who vouches for that. */
    public ApiServerOptions withProxy(FrontProxy other) {
        return withProxy(other, other::own);
    }

    /** The same with a front proxy whose certificate is renewed: {@code current} is asked for each request, and must not block. */
    public ApiServerOptions withProxy(FrontProxy other, Supplier<Credential> current) {
        return with(copy -> {
            copy.proxy = other;
            copy.proxyCredential = () -> Optional.of(current.get());
        });
    }

    /** The same with a limit on the size of all stored objects, in bytes; there is none by default. */
    public ApiServerOptions withStorageQuota(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("storageQuota: " + bytes + ", expected 1 or more bytes");
        }
        return with(copy -> copy.storageQuota = bytes);
    }

    /** The same with another limit on the bytes of request bodies in flight: at least 4 MiB, 256 MiB by default. */
    public ApiServerOptions withBodyBytes(int bytes) {
        if (bytes < 4 << 20) {
            throw new IllegalArgumentException(
                    "bodyBytes: " + bytes + ", expected 4 MiB or more, so that the largest request fits");
        }
        return with(copy -> copy.bodyBytes = bytes);
    }

    /** The same with an authority that signs approved certificate signing requests. */
    public ApiServerOptions withAuthority(CertificateAuthority other) {
        return with(copy -> copy.authority = other);
    }

    /** The same with or without the admission plugin {@code ServiceAccount}, which requires a pod's account and mounts its token. */
    public ApiServerOptions withServiceAccountAdmission(boolean enabled) {
        return with(copy -> copy.serviceAccountAdmission = enabled);
    }

    /** Whether the admission plugin {@code ServiceAccount} runs. */
    public boolean serviceAccountAdmission() {
        return serviceAccountAdmission;
    }

    /** The time that objects are stamped with. */
    public InstantSource clock() {
        return clock;
    }

    /** The monotonic clock for watches and metrics. */
    public TimeSource time() {
        return time;
    }

    /** What generated names and the lengths of watches are made from. */
    public RandomGenerator random() {
        return random;
    }

    /** Signs the tokens of service accounts. */
    public KeyPair signing() {
        return signing;
    }

    /** Who may do what without any role; nodes and roles are asked after it. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** The addresses and node ports of services. */
    public ServiceAddresses services() {
        return services;
    }

    /** The way to the nodes. */
    public NodeStreams nodes() {
        return nodes;
    }

    /** How much each client may ask. */
    public FlowLimits limits() {
        return limits;
    }

    /** Where metrics are registered. */
    public PrometheusRegistry metrics() {
        return metrics;
    }

    /** The version of Highlander that the server tells. */
    public String version() {
        return version;
    }

    /** The certificate for servers of aggregated APIs; null: it has none. */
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

    /** Who signs certificates; null: nobody. */
    public @Nullable CertificateAuthority authority() {
        return authority;
    }
}
