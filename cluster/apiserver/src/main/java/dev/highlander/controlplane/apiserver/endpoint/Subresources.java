package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;

/** Routes requests for subresources, reviews and bindings to their endpoints. */
final class Subresources {
    private final ScaleEndpoint scales;
    private final PodEndpoint pods;
    private final PodStreamEndpoint streams;
    private final PodPartEndpoint parts;
    private final ProxyEndpoint proxies;
    private final FinalizeEndpoint finalizing;
    private final ReviewEndpoint reviews;
    private final TokenEndpoint tokens;

    Subresources(ScaleEndpoint scales, PodEndpoint pods, PodStreamEndpoint streams, PodPartEndpoint parts,
            ProxyEndpoint proxies, FinalizeEndpoint finalizing, ReviewEndpoint reviews, TokenEndpoint tokens) {
        this.scales = scales;
        this.pods = pods;
        this.streams = streams;
        this.parts = parts;
        this.proxies = proxies;
        this.finalizing = finalizing;
        this.reviews = reviews;
        this.tokens = tokens;
    }

    /** Whether the request needs a special endpoint. Plain objects, {@code status} and {@code approval} do not. */
    boolean handles(RequestInfo.Resource request) {
        return switch (request.subresource()) {
            case "" -> reviews.answers(request.kind()) || isBinding(request);
            case Subresource.STATUS, "approval" -> false;
            default -> true;
        };
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        if (request.subresource().isEmpty()) {
            if (isBinding(request)) {
                pods.bind(request, registry, user, exchange, response);
            } else {
                reviews.handle(request, registry, user, exchange, response);
            }
            return;
        }
        switch (request.kind().plural() + "/" + request.subresource()) {
            case "pods/log" -> pods.log(request, exchange, response);
            case "pods/binding" -> pods.bind(request, registry, user, exchange, response);
            case "pods/eviction" -> pods.evict(request, registry, user, exchange, response);
            case "pods/exec", "pods/attach", "pods/portforward" ->
                streams.handle(request, registry, user, exchange, response);
            case "pods/ephemeralcontainers", "pods/resize" -> parts.handle(request, registry, user, exchange, response);
            case "pods/proxy", "services/proxy", "nodes/proxy" ->
                proxies.handle(request, registry, user, exchange, response);
            case "serviceaccounts/token" -> tokens.handle(request, registry, user, exchange, response);
            case "namespaces/finalize" -> finalizing.handle(request, registry, user, exchange, response);
            default -> {
                if (!request.subresource().equals(Subresource.SCALE)) {
                    throw notServed(request);
                }
                scales.handle(request, registry, user, exchange, response);
            }
        }
    }

    /** The old way to bind a pod: a Binding created in the pod's namespace. */
    private static boolean isBinding(RequestInfo.Resource request) {
        return request.kind().group().isEmpty() && request.kind().plural().equals("bindings");
    }

    private static RuntimeException notServed(RequestInfo.Resource request) {
        return new ApiStatus(405, "MethodNotAllowed",
                "this server does not serve " + request.resourceAndSubresource(),
                ApiStatus.Details.EMPTY).exception();
    }
}
