package dev.highlander.controlplane.apiserver.internal.allocation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The cluster IPs and node ports of one Service, as text.
 *
 * @param service {@code namespace/name}
 */
public record Allocations(String service, Set<String> values) {
    /** The store's collection of Services. */
    public static final String SERVICES = "services";
    private static final Function<ObjectNode, Allocations> OF = Allocations::of;

    /** Reads a Service. */
    public static Allocations of(ObjectNode service) {
        JsonNode spec = service.path("spec");
        Set<String> values = new HashSet<>();
        values.add(spec.path("clusterIP").asText());
        values.add(spec.path("healthCheckNodePort").asText());
        spec.path("ports").forEach(port -> values.add(port.path("nodePort").asText()));
        values.removeAll(Set.of("", "0", "None"));
        return new Allocations(service.at("/metadata/namespace").asText() + "/" + service.at("/metadata/name").asText(),
                Set.copyOf(values));
    }

    /** Returns the allocations of all stored Services. */
    public static List<Allocations> stored(ClusterReader cluster) {
        return cluster.summaries(SERVICES, OF);
    }

    /** Returns the values that other Services hold or have claimed. */
    public static Set<String> takenByOthers(String service, ClusterReader cluster) {
        Set<String> taken = new HashSet<>();
        for (ObjectNode claim : cluster.list(AddressClaims.COLLECTION, "")) {
            if (!AddressClaims.service(claim).equals(service)) {
                taken.add(claim.at("/metadata/name").asText());
            }
        }
        stored(cluster).stream().filter(other -> !other.service.equals(service))
                .forEach(other -> taken.addAll(other.values));
        return taken;
    }
}
