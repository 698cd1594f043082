package dev.highlander.controlplane.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.Authorizers;
import dev.highlander.controlplane.apiserver.access.NodeAuthorizer;
import dev.highlander.controlplane.apiserver.access.RoleAuthorizer;
import dev.highlander.controlplane.apiserver.admission.review.PolicyStatus;
import dev.highlander.controlplane.apiserver.aggregation.AvailabilityKeeper;
import dev.highlander.controlplane.apiserver.aggregation.RemoteApis;
import dev.highlander.controlplane.apiserver.certificates.RequestSigner;
import dev.highlander.controlplane.apiserver.cluster.StoreReader;
import dev.highlander.controlplane.apiserver.endpoint.Endpoints;
import dev.highlander.controlplane.apiserver.health.HealthChecks;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.apiserver.identity.ServiceAccountTokens;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.builtin.BuiltInKinds;
import dev.highlander.controlplane.apiserver.kinds.custom.CustomKinds;
import dev.highlander.controlplane.apiserver.kinds.custom.DefinitionStrategy;
import dev.highlander.controlplane.apiserver.kinds.custom.LiveRegistry;
import dev.highlander.controlplane.apiserver.metrics.RequestMetrics;
import dev.highlander.controlplane.apiserver.metrics.StoreMetrics;
import dev.highlander.controlplane.apiserver.objects.Consistency;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.StorageQuota;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.apiserver.remote.Reviewers;
import dev.highlander.controlplane.apiserver.remote.ServiceResolver;
import dev.highlander.controlplane.apiserver.schema.BuiltInSchemas;
import dev.highlander.controlplane.apiserver.usage.UsageKinds;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.ownership.internal.CarrierWatchdog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kubernetes' API over a store, without a transport: give its {@link #handler()} to an
 * {@link dev.highlander.controlplane.apiserver.http.HttpServer}, or call it from within the JVM.
 */
public final class ApiServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);

    private final Handler handler;
    private final HealthChecks health;
    private final Registry registry;
    private final Reviewers reviewers;

    private final List<AutoCloseable> parts;
    private final Supplier<AutoCloseable> policies;

    private ApiServer(Handler handler, HealthChecks health, Registry registry, Reviewers reviewers,
            List<AutoCloseable> parts,
            Supplier<AutoCloseable> policies) {
        this.policies = policies;
        this.handler = handler;
        this.health = health;
        this.registry = registry;
        this.reviewers = reviewers;
        this.parts = parts;
    }

    /** Creates an API server backed by the store, and starts its background tasks. */
    public static ApiServer over(Store store, ApiServerOptions options) {
        // Requests run on virtual threads and load many classes, also in the JVM of a user's test.
        CarrierWatchdog.ensureRunning();
        BuiltInSchemas schemas = BuiltInKinds.schemas();
        LiveRegistry registry = new LiveRegistry(
                DefinitionStrategy.installIn(BuiltInKinds.load(schemas::schema), schemas));
        StoreReader cluster = new StoreReader(store);
        RoleAuthorizer roles = new RoleAuthorizer(store);
        Authorizer authorizer = new Authorizers(List.of(options.authorizer(), new NodeAuthorizer(cluster), roles));
        ServiceResolver resolver = new ServiceResolver(cluster, options.random());
        Reviewers reviewers = new Reviewers(resolver);
        AdmissionChains admission = AdmissionChains.over(store, cluster, options.random(), authorizer,
                options.services(), reviewers, options.serviceAccountAdmission());
        ObjectVerbs own = new ObjectVerbs(store, admission.server(), options.clock(), options.random(), (_, _) -> {});
        CrdController definitions = CrdController.start(store, registry,
                new CustomKinds(schemas, definition -> VersionConverters.of(definition, reviewers)), own,
                options.clock());
        StorageQuota quota = new StorageQuota(store, options.storageQuota());
        quota.register(options.metrics());
        ObjectVerbs verbs = new ObjectVerbs(store, quota, admission.clients(), options.clock(), options.random(),
                definitions::settle);
        Bootstrap.run(Bootstrap.ALWAYS, registry, own);
        Bootstrap.run(Bootstrap.ROLES, registry, own);
        Bootstrap.serviceCidr(options.services().cidr(), registry.snapshot(), own);
        if (options.nodes().tellsUsage()) {
            registry.put(UsageKinds.GROUP, UsageKinds.all(schemas));
            Bootstrap.run(Bootstrap.WITH_METRICS, registry, own);
        }
        HealthChecks health = new HealthChecks();
        health.addLive("ping", () -> null);
        health.addReady("store", () -> {
            StoreException failure = store.statistics().writes().failure();
            return failure == null ? null : String.valueOf(failure.getMessage());
        });
        StoreMetrics.register(options.metrics(), store, registry);
        ServiceAccountTokens tokens = new ServiceAccountTokens(options.signing(), options.clock(), cluster);
        RemoteApis others = RemoteApis.renewing(store, resolver, options.proxyCredential());
        AvailabilityKeeper available = new AvailabilityKeeper(registry, others, own, options.clock());
        if (options.proxy() != null) {
            options.proxy().publish(registry, own);
        }
        Handler handler = Endpoints.wire(registry, verbs, cluster, health, tokens, authorizer, roles,
                new Consistency(store, definitions::awaitServed), options,
                new RequestMetrics(options.metrics(), options.time()), others, available);
        List<AutoCloseable> parts = new ArrayList<>(List.of(available.start(store), definitions, reviewers, others));
        parts.add(AbandonedClaims.follow(store, options.time()));
        parts.add(new DuplicateAddresses(cluster, registry, own, options.clock()).follow(store));
        if (options.authority() != null) {
            parts.add(RequestSigner.follow(store, registry, own, options.authority(), options.clock()));
        }
        definitions.settle();
        return new ApiServer(handler, health, registry, reviewers, List.copyOf(parts),
                () -> PolicyStatus.follow(store, registry, own));
    }

    /** The handler for all API requests. */
    public Handler handler() {
        return handler;
    }

    /** Stops the background tasks and closes outgoing connections, but not the store. Idempotent. */
    @Override
    public void close() {
        for (AutoCloseable part : parts) {
            try {
                part.close();
            } catch (Exception e) {
                // Continue with the remaining parts.
                LOG.warn("event=part-not-closed-cleanly part={}", part.getClass().getSimpleName(), e);
            }
        }
    }

    /**
     * Starts type-checking ValidatingAdmissionPolicies and reporting the result in their status, as
     * kube-controller-manager does.
     *
     * @return a handle that stops the checks
     */
    public AutoCloseable checkPolicies() {
        return policies.get();
    }

    /**
     * Replaces the {@code clientConfig} of each webhook whose URL has this path, on any port of 127.0.0.1. API servers that share a
     * store can then each call their own instance of it.
     */
    public void redirectLoopbackWebhook(String path, JsonNode clientConfig) {
        reviewers.redirectLoopback(path, clientConfig);
    }

    /** The liveness and readiness checks, to which other components may add their own. */
    public HealthChecks health() {
        return health;
    }

    /** The kinds that are served. */
    public Registry registry() {
        return registry;
    }
}
