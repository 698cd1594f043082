package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.Impersonation;
import dev.highlander.controlplane.apiserver.access.LeaseFence;
import dev.highlander.controlplane.apiserver.access.ShardFence;
import dev.highlander.controlplane.apiserver.aggregation.RemoteApis;
import dev.highlander.controlplane.apiserver.fairness.BodyBudget;
import dev.highlander.controlplane.apiserver.fairness.FlowControl;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.apiserver.identity.Authenticator;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.metrics.RequestMetrics;
import dev.highlander.controlplane.apiserver.objects.Consistency;
import dev.highlander.controlplane.apiserver.objects.Uids;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter;
import dev.highlander.controlplane.apiserver.present.Representation;
import dev.highlander.controlplane.apiserver.present.Representation.Form;
import dev.highlander.controlplane.apiserver.present.StatusDocument;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.request.RequestReader;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Revision;
import java.io.IOException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The API server's top-level handler. For each request it runs authentication, URL parsing, flow control, authorization
 * and fencing, and then dispatches to an endpoint.
 */
public final class RequestWalk implements Handler {
    private static final Logger log = LoggerFactory.getLogger(RequestWalk.class);

    private static final int REQUEST_TIMEOUT = 408;
    private static final Set<String> POD_STREAMS = Set.of("pods/exec", "pods/attach", "pods/portforward");

    private final Registry registry;
    private final Authenticator authenticator;
    private final FlowControl flow;
    private final BodyBudget bodies;
    private final Authorizer authorizer;
    private final Impersonation impersonation;
    private final LeaseFence fence;
    private final ShardFence shards;
    private final Consistency consistency;
    private final ResourceEndpoint resources;
    private final PathEndpoint paths;
    private final RequestMetrics metrics;
    private final RequestTimeout limit;
    private final RemoteApis others;
    private final Uids auditIds = new Uids();

    RequestWalk(Registry registry, Authenticator authenticator, FlowControl flow, BodyBudget bodies,
            Authorizer authorizer,
            LeaseFence fence, ShardFence shards, Consistency consistency, ResourceEndpoint resources,
            PathEndpoint paths,
            RequestMetrics metrics, RequestTimeout limit, RemoteApis others) {
        this.registry = registry;
        this.authenticator = authenticator;
        this.flow = flow;
        this.bodies = bodies;
        this.authorizer = authorizer;
        this.impersonation = new Impersonation(authorizer);
        this.fence = fence;
        this.shards = shards;
        this.consistency = consistency;
        this.resources = resources;
        this.paths = paths;
        this.metrics = metrics;
        this.limit = limit;
        this.others = others;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        ResponseWriter answer = new ResponseWriter(exchange, auditIds.next());
        RequestMetrics.Timer timer = metrics.begin();
        try {
            process(exchange, answer, timer);
        } catch (StatusException e) {
            refuse(e.status(), exchange, answer);
        } catch (RuntimeException e) {
            log.error("request failed method={} path={}", exchange.method(), exchange.rawPath(), e);
            refuse(ApiStatus.internal("internal error; see the server's log").status(),
                    exchange,
                    answer);
        } finally {
            timer.end(answer.status());
        }
    }

    private void process(Exchange exchange, ResponseWriter answer, RequestMetrics.Timer timer) throws IOException {
        Revision known = consistency.revision();
        User asking = authenticate(exchange);
        Registry.Snapshot snapshot = registry.snapshot();
        RequestInfo request = resolveAggregated(RequestReader.read(exchange, snapshot), snapshot);
        timer.request(request);
        Runnable leave = flow.enter(asking, exchange, request);
        try (BodyBudget.Share share = bodies.share()) {
            exchange.meterBody(share);
            consistency.await(request);
            // Another server may have revoked the token, or changed the CRD.
            User user = impersonation
                    .of(known.equals(consistency.revision()) ? asking : authenticator.authenticate(exchange), exchange);
            if (registry.snapshot().version() != snapshot.version()) {
                snapshot = registry.snapshot();
                request = resolveAggregated(RequestReader.read(exchange, snapshot), snapshot);
            }
            authorize(user, request);
            fence.check(exchange, request);
            shards.check(exchange, request);
            answer(request, snapshot, user, exchange, answer);
        } finally {
            leave.run();
        }
    }

    private User authenticate(Exchange exchange) {
        try {
            return authenticator.authenticate(exchange);
        } catch (StatusException e) {
            if (exchange.header("Authorization") == null) {
                throw e;
            }
            // Another server may just have created the token's service account or pod.
            consistency.catchUp();
            return authenticator.authenticate(exchange);
        }
    }

    /** Marks a request for an unknown path as remote if an aggregated API serves it. */
    private RequestInfo resolveAggregated(RequestInfo request, Registry.Snapshot snapshot) {
        return request instanceof RequestInfo.NonResource path && others.serves(path.path(), snapshot)
                ? RequestInfo.Remote.of(path)
                : request;
    }

    private void answer(RequestInfo request, Registry.Snapshot snapshot, User user, Exchange exchange,
            ResponseWriter answer)
            throws IOException {
        if (request.isLongRunning()) {
            dispatch(request, snapshot, user, exchange, answer);
            return;
        }
        RequestTimeout.Running running = limit.begin();
        try {
            dispatch(request, snapshot, user, exchange, answer);
        } catch (IOException | RuntimeException e) {
            if (running.end() && !answer.isSent()) {
                throw ApiStatus.timeout("request did not complete within requested timeout - context deadline exceeded",
                        0);
            }
            throw e;
        } finally {
            running.end();
        }
    }

    private void dispatch(RequestInfo request, Registry.Snapshot snapshot, User user, Exchange exchange,
            ResponseWriter answer)
            throws IOException {
        switch (request) {
            case RequestInfo.Resource resource -> resources.handle(resource, snapshot, user, exchange, answer);
            case RequestInfo.Remote remote -> {
                try {
                    others.forward(remote.path(), user, exchange);
                    answer.proxied();
                } catch (IOException e) {
                    answer.proxied();
                    throw e;
                }
            }
            case RequestInfo.NonResource path -> paths.handle(path, snapshot, exchange, answer);
        }
    }

    private void authorize(User user, RequestInfo request) {
        Attributes attributes = Attributes.of(request);
        authorizer.require(user, attributes);
        // A WebSocket begins with a GET, which a read-only role allows.
        if (attributes.verb().equals("get") && attributes.group().isEmpty()
                && POD_STREAMS.contains(attributes.resourceAndSubresource())) {
            authorizer.require(user, new Attributes("create", "", "pods", attributes.subresource(),
                    attributes.namespace(), attributes.name(), ""));
        }
    }

    private static void refuse(ApiStatus status, Exchange exchange, ResponseWriter answer)
            throws IOException {
        if (answer.isSent()) {
            // The headers have been sent, so the only option is to make the transport abort the response.
            throw new IOException("the response was aborted: " + status.message());
        }
        if (status.details() != null && status.details().retryAfterSeconds() > 0) {
            answer.header("Retry-After", Integer.toString(status.details().retryAfterSeconds()));
        }
        if (status.code() == REQUEST_TIMEOUT) {
            // The unread rest of this request must not be parsed as the next request.
            answer.header("Connection", "close");
        }
        Representation representation;
        try {
            representation = Representation.choose(exchange.headers("Accept"), false, Set.of(Form.OBJECT, Form.METADATA,
                    Form.TABLE, Form.DISCOVERY_V2, Form.DISCOVERY_V2BETA1));
        } catch (StatusException e) {
            representation = Representation.JSON;
        }
        answer.send(status.code(), representation.encoding().mediaType(),
                ObjectPresenter.bytes(StatusDocument.failure(status), representation));
    }
}
