package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.LeaseFence;
import dev.highlander.controlplane.apiserver.access.RoleAuthorizer;
import dev.highlander.controlplane.apiserver.access.ShardFence;
import dev.highlander.controlplane.apiserver.aggregation.AvailabilityKeeper;
import dev.highlander.controlplane.apiserver.aggregation.RemoteApis;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.discovery.Discovery;
import dev.highlander.controlplane.apiserver.fairness.BodyBudget;
import dev.highlander.controlplane.apiserver.fairness.FlowControl;
import dev.highlander.controlplane.apiserver.health.ComponentStatuses;
import dev.highlander.controlplane.apiserver.health.HealthChecks;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.apiserver.identity.Authenticator;
import dev.highlander.controlplane.apiserver.identity.ServiceAccountTokens;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.metrics.RequestMetrics;
import dev.highlander.controlplane.apiserver.objects.Consistency;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.openapi.OpenApi;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.apiserver.present.ListPresenter;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter;
import dev.highlander.controlplane.apiserver.present.WatchFrames;
import dev.highlander.controlplane.apiserver.streams.PodLogs;
import dev.highlander.controlplane.apiserver.usage.UsageObjects;
import java.time.Duration;
import java.util.List;

/** Assembles the endpoints, authentication and flow control into the API server's handler. */
public final class Endpoints {
    /** Kubernetes' timeout for requests that are not long-running. */
    private static final Duration REQUEST_TIME = Duration.ofSeconds(60);

    private Endpoints() {}

    public static Handler wire(Registry registry, ObjectVerbs verbs, ClusterReader cluster, HealthChecks health,
            ServiceAccountTokens tokens, Authorizer authorizer, RoleAuthorizer roles, Consistency consistency,
            ApiServerOptions options, RequestMetrics metrics, RemoteApis others, AvailabilityKeeper available) {
        ObjectPresenter objects = new ObjectPresenter(options.clock());
        ResultWriter results = new ResultWriter(objects);
        WatchEndpoint watches = new WatchEndpoint(verbs, registry, consistency, new WatchFrames(options.clock()),
                options.time(),
                options.random());
        Subresources subresources = new Subresources(new ScaleEndpoint(verbs),
                new PodEndpoint(verbs, new PodLogs(options.nodes()), new LogArchiveEndpoint(cluster, options.nodes()),
                        options.clock()),
                new PodStreamEndpoint(verbs, options.nodes()), new PodPartEndpoint(verbs, objects, results),
                new ProxyEndpoint(verbs, options.random()),
                new FinalizeEndpoint(verbs, results),
                new ReviewEndpoint(verbs, authorizer, roles, tokens, options.clock()),
                new TokenEndpoint(verbs, tokens, options.clock()));
        FlowControl flow = new FlowControl(options.limits(), options.time(), options.metrics());
        ResourceEndpoint resources = new ResourceEndpoint(verbs, flow.background(), watches, subresources, objects,
                new ListPresenter(options.clock()), results,
                List.of(new UsageObjects(cluster, options.nodes(), options.time()),
                        new ComponentStatuses(health, cluster, options.clock())));
        PathEndpoint paths = new PathEndpoint(new Discovery(available::groups), new OpenApi(cluster), health,
                options.metrics(),
                new ServerVersion(options.version()), tokens);
        return new RequestWalk(registry,
                new Authenticator(token -> tokens.user(token, List.of(ServiceAccountTokens.ISSUER))),
                flow,
                new BodyBudget(options.bodyBytes()), authorizer,
                new LeaseFence(cluster), new ShardFence(cluster), consistency, resources, paths,
                metrics, new RequestTimeout(options.time(), REQUEST_TIME), others);
    }
}
