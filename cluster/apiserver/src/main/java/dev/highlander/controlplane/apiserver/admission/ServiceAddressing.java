package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.ServiceAddresses;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Gives services their cluster addresses and node ports. One service is served at a time, and what was given last is remembered
 * until it can be seen in the cluster, so that two services that come at once never get the same.
 */
public final class ServiceAddressing implements AdmissionStep {
    private static final int REMEMBERED = 1024;
    private static final Function<ObjectNode, Held> HELD = Held::of;

    private final ServiceAddresses addresses;
    private final RandomGenerator random;
    // Guarded by this: what was given and may not be seen in the cluster yet, the oldest first.
    private final Set<String> givenAddresses = new LinkedHashSet<>();

    /** The cluster addresses and node ports that a service holds. */
    private record Held(String namespace, String name, List<String> addresses, List<Integer> ports) {
        static Held of(ObjectNode service) {
            JsonNode spec = service.path("spec");
            List<String> addresses = new ArrayList<>();
            spec.path("clusterIPs").forEach(address -> addresses.add(address.asText()));
            List<Integer> ports = new ArrayList<>(List.of(spec.path("healthCheckNodePort").asInt(0)));
            spec.path("ports").forEach(port -> ports.add(port.path("nodePort").asInt(0)));
            JsonNode metadata = service.path("metadata");
            return new Held(metadata.path("namespace").asText(), metadata.path("name").asText(),
                    List.copyOf(addresses), List.copyOf(ports));
        }
    }

    /** Gives some of these, chosen by {@code random}. */
    public ServiceAddressing(ServiceAddresses addresses, RandomGenerator random) {
        this.addresses = addresses;
        this.random = random;
    }

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode service = request.object();
        if (service == null || request.operation() == Operation.DELETE || !request.isAbout("", "services")) {
            return;
        }
        if (request.old() != null) {
            ServiceAddresses.keep(service, request.old());
        }
        Problems problems = new Problems();
        addresses.checkRange(service, request.old(), problems);
        assign(service, request, cluster, problems);
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid("", "Service", request.name(), problems.all());
        }
    }

    private synchronized void assign(ObjectNode service, AdmissionRequest request, ClusterReader cluster,
            Problems problems) {
        Set<String> taken = new HashSet<>();
        Set<Integer> ports = new HashSet<>();
        for (Held other : cluster.summaries("services", HELD)) {
            if (!other.name.equals(request.name()) || !other.namespace.equals(request.namespace())) {
                taken.addAll(other.addresses);
                ports.addAll(other.ports);
            }
        }
        // An address that was asked for by name is checked against what is there only: a refused request must be repeatable.
        // A dry run looks at ports, but not at addresses, as in Kubernetes.
        boolean chosen = service.path("spec").path("clusterIP").asText().isEmpty();
        addresses.assign(service,
                address -> !request.dryRun()
                        && (taken.contains(address) || (chosen && givenAddresses.contains(address))),
                ports::contains, random::nextInt, problems);
        if (problems.isEmpty() && !request.dryRun()) {
            remember(givenAddresses, service.path("spec").path("clusterIP").asText());
        }
    }

    private static <T> void remember(Set<T> given, T value) {
        given.remove(value);
        given.add(value);
        if (given.size() > REMEMBERED) {
            given.remove(given.iterator().next());
        }
    }
}
