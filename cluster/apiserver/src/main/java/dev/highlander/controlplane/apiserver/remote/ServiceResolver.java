package dev.highlander.controlplane.apiserver.remote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.proxy.ProxyName;
import dev.highlander.controlplane.apiserver.proxy.ServicePods;
import dev.highlander.controlplane.apiserver.proxy.Upstream;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Resolves a Service to one of its ready endpoints. The API server cannot use cluster IPs, which are routed only on
 * nodes. Thread-safe.
 */
public final class ServiceResolver {
    private static final String SLICES = "endpointslices.discovery.k8s.io";

    private final ClusterReader cluster;
    private final RandomGenerator random;

    /** Looks services up in {@code cluster}, and chooses among their endpoints by {@code random}. */
    public ServiceResolver(ClusterReader cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
    }

    /**
     * A network endpoint.
     *
     * @param host a name or IP address
     * @param port 1 to 65535
     */
    public record Address(String host, int port) {
        /** Formats host and port for a URL. */
        public String authority() {
            return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
        }
    }

    /**
     * Picks a random ready endpoint.
     *
     * @param port the Service's port number
     * @throws RemoteFailedException if the Service or port does not exist, or has no endpoints
     */
    public Address find(String namespace, String name, int port) throws RemoteFailedException {
        ObjectNode service = cluster.get("services", namespace, name);
        if (service == null) {
            throw new RemoteFailedException("service \"" + name + "\" not found");
        }
        JsonNode spec = service.path("spec");
        if (spec.path("type").asText().equals("ExternalName")) {
            return new Address(spec.path("externalName").asText(), port);
        }
        List<Address> found = sliced(namespace, name, portName(spec, name, port));
        if (found.isEmpty()) {
            // Fall back to the pods: the EndpointSlice controller may be lagging or not running.
            found = pods(service, namespace, name, port);
        }
        if (found.isEmpty()) {
            throw new RemoteFailedException("no endpoints available for service \"" + name + "\"");
        }
        return found.get(random.nextInt(found.size()));
    }

    private static String portName(JsonNode spec, String name, int port) throws RemoteFailedException {
        for (JsonNode known : spec.path("ports")) {
            if (known.path("port").asInt() == port) {
                return known.path("name").asText("");
            }
        }
        throw new RemoteFailedException("no service port " + port + " found for service \"" + name + "\"");
    }

    private List<Address> sliced(String namespace, String name, String portName) {
        List<Address> found = new ArrayList<>();
        for (ObjectNode slice : cluster.list(SLICES, namespace)) {
            if (!slice.path("metadata").path("labels").path("kubernetes.io/service-name").asText().equals(name)) {
                continue;
            }
            for (JsonNode port : slice.path("ports")) {
                if (port.path("name").asText("").equals(portName) && port.path("port").asInt() > 0) {
                    add(slice.path("endpoints"), port.path("port").asInt(), found);
                }
            }
        }
        return found;
    }

    private static void add(JsonNode endpoints, int port, List<Address> found) {
        for (JsonNode endpoint : endpoints) {
            if (endpoint.path("conditions").path("ready").asBoolean(true) && !endpoint.path("addresses").isEmpty()) {
                found.add(new Address(endpoint.path("addresses").path(0).asText(), port));
            }
        }
    }

    private List<Address> pods(ObjectNode service, String namespace, String name, int port)
            throws RemoteFailedException {
        if (service.path("spec").path("selector").isEmpty()) {
            return List.of();
        }
        try {
            return ServicePods.of(new ProxyName("https", name, Integer.toString(port)), service,
                    cluster.list("pods", namespace)).stream().map(ServiceResolver::address).toList();
        } catch (StatusException e) {
            throw new RemoteFailedException(e.status().message());
        }
    }

    private static Address address(Upstream upstream) {
        return new Address(upstream.address().getHostAddress(), upstream.port());
    }
}
