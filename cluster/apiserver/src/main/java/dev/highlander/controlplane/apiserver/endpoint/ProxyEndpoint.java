package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.proxy.HttpProxy;
import dev.highlander.controlplane.apiserver.proxy.ProxyName;
import dev.highlander.controlplane.apiserver.proxy.ServicePods;
import dev.highlander.controlplane.apiserver.proxy.Upstream;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The {@code proxy} subresource of pods, Services and nodes. Resolves the target address and forwards the request. */
final class ProxyEndpoint {
    private static final GroupVersion CORE = new GroupVersion("", "v1");
    private static final int HTTP = 80;

    private final ObjectVerbs verbs;
    private final RandomGenerator random;
    private final HttpProxy proxy = new HttpProxy();

    ProxyEndpoint(ObjectVerbs verbs, RandomGenerator random) {
        this.verbs = verbs;
        this.random = random;
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        ProxyName name = ProxyName.parse(request.name());
        ObjectNode object = ObjectCodec.decode(verbs.get(request.kind(), request.namespace(), name.name()),
                request.kind());
        verbs.admit(WriteRequests.connection(request, registry, user), false, ConnectOptions.options(request));
        Upstream upstream = switch (request.kind().plural()) {
            case "pods" -> pod(name, object);
            case "services" -> service(name, object, registry);
            default -> node(name, object);
        };
        try {
            proxy.forward(upstream, prefix(exchange.rawPath()), exchange);
            response.proxied();
        } catch (IOException e) {
            response.proxied();
            throw e;
        }
    }

    /** The path up to the word {@code proxy} after the object's name, as the client wrote it. */
    private static String prefix(String path) {
        int end = path.indexOf("/proxy/", path.indexOf('/', 1));
        return end < 0 ? path : path.substring(0, end + "/proxy".length());
    }

    private static Upstream pod(ProxyName name, ObjectNode pod) {
        JsonNode status = pod.path("status");
        int port = name.port().isEmpty() ? firstPort(pod) : ServicePods.number(name.port());
        return Upstream.at(name.scheme(), status.path("podIP").asText(), status.path("hostIP").asText(), port);
    }

    private static int firstPort(ObjectNode pod) {
        for (JsonNode container : pod.path("spec").path("containers")) {
            int port = container.path("ports").path(0).path("containerPort").asInt(0);
            if (port > 0) {
                return port;
            }
        }
        return HTTP;
    }

    private Upstream service(ProxyName name, ObjectNode service, Registry.Snapshot registry) {
        Kind pods = kind(registry, "Pod");
        List<ObjectNode> all = new ArrayList<>();
        for (Entry entry : verbs.list(pods, service.path("metadata").path("namespace").asText(),
                ListOptions.EVERYTHING).items()) {
            all.add(ObjectCodec.decode(entry, pods));
        }
        List<Upstream> ready = ServicePods.of(name, service, all);
        if (ready.isEmpty()) {
            throw ApiStatus.serviceUnavailable("no endpoints available for service \"" + name.name() + "\"", 0);
        }
        return ready.get(random.nextInt(ready.size()));
    }

    private static Upstream node(ProxyName name, ObjectNode node) {
        String address = "";
        for (JsonNode known : node.path("status").path("addresses")) {
            if (known.path("type").asText().equals("InternalIP")) {
                address = known.path("address").asText();
                break;
            }
        }
        int agent = node.path("status").path("daemonEndpoints").path("kubeletEndpoint").path("Port").asInt(0);
        if (name.port().isEmpty() && agent == 0) {
            throw ApiStatus.serviceUnavailable("node \"" + name.name()
                    + "\" has no kubelet endpoint; specify a port, as in nodes/" + name.name()
                    + ":8080/proxy/", 0);
        }
        return name.port().isEmpty()
                ? Upstream.at("https", address, address, agent)
                : Upstream.at(name.scheme(), address, address, ServicePods.number(name.port()));
    }

    private static Kind kind(Registry.Snapshot registry, String kind) {
        Kind found = registry.findByKind(CORE, kind);
        if (found == null) {
            throw new IllegalStateException("the registry has no " + kind);
        }
        return found;
    }
}
