package dev.highlander.controlplane.node.network.dns;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * Looks up names in the {@code cluster.local} zone, without building DNS messages.
 *
 * @param cluster the source of Services and endpoints
 */
public record ClusterZone(Directory cluster) {
    /** The cluster's services. */
    public interface Directory {
        /** The service of that name, or null. */
        @Nullable
        Service service(String namespace, String name);

        /** The service with that address, or null. */
        @Nullable
        Service at(String address);

        /** The endpoint slices of a service. */
        List<EndpointSlice> slices(Service service);

        /** Whether there is a namespace of that name. */
        boolean hasNamespace(String name);
    }

    /** The cluster domain. */
    static final Name ORIGIN = Name.fromConstantString("cluster.local.");

    /** The result of a lookup. */
    sealed interface Lookup {
        /** The name does not exist (NXDOMAIN). */
        record Nothing() implements Lookup {}

        /** An empty non-terminal: the name has children but no records. */
        record Domain() implements Lookup {}

        /** A records. */
        record Hosts(List<String> addresses) implements Lookup {}

        /** A CNAME record. */
        record Alias(Name target) implements Lookup {}

        /** SRV records. */
        record SrvTargets(List<SrvTarget> all) implements Lookup {}
    }

    /** An SRV target: its host name, address and port. */
    record SrvTarget(Name host, String address, int port) {}

    /** Looks up a name, given its labels without the cluster domain. */
    Lookup look(List<String> labels) {
        int size = labels.size();
        String kind = size == 0 ? "" : labels.getLast();
        if (kind.equals("pod")) {
            return pod(labels);
        }
        if (size == 0 || (size == 1 && kind.equals("svc"))) {
            return new Lookup.Domain();
        }
        if (!kind.equals("svc")) {
            return new Lookup.Nothing();
        }
        String namespace = labels.get(size - 2);
        if (size == 2) {
            return cluster.hasNamespace(namespace) ? new Lookup.Domain() : new Lookup.Nothing();
        }
        String name = labels.get(size - 3);
        Service service = cluster.service(namespace, name);
        if (service == null) {
            return new Lookup.Nothing();
        }
        return switch (size) {
            case 3 -> service(service);
            case 4 -> labels.getFirst().startsWith("_")
                    ? new Lookup.Domain()
                    : host(service, labels.getFirst());
            case 5 -> port(service, labels.get(0), labels.get(1));
            default -> new Lookup.Nothing();
        };
    }

    /** Resolves {@code 10-0-0-1.default.pod} to the address in the name, without checking that the pod exists. */
    private Lookup pod(List<String> labels) {
        if (labels.size() < 3) {
            return labels.size() == 1 || cluster.hasNamespace(labels.getFirst())
                    ? new Lookup.Domain()
                    : new Lookup.Nothing();
        }
        String address = labels.getFirst().replace('-', '.');
        return labels.size() == 3 && address.matches("\\d{1,3}(\\.\\d{1,3}){3}") && cluster.hasNamespace(labels.get(1))
                ? new Lookup.Hosts(List.of(address))
                : new Lookup.Nothing();
    }

    private Lookup service(Service service) {
        if ("ExternalName".equals(service.getSpec().getType())) {
            Name target = name(service.getSpec().getExternalName());
            return target == null ? new Lookup.Nothing() : new Lookup.Alias(target);
        }
        if (!isHeadless(service)) {
            return new Lookup.Hosts(List.of(service.getSpec().getClusterIP()));
        }
        LinkedHashSet<String> addresses = new LinkedHashSet<>();
        forEachReady(service, (_, endpoint) -> addresses.add(endpoint.getAddresses().getFirst()));
        return addresses.isEmpty() ? new Lookup.Nothing() : new Lookup.Hosts(List.copyOf(addresses));
    }

    /** Resolves one endpoint of a headless Service, by its hostname or dashed address. */
    private Lookup host(Service service, String host) {
        LinkedHashSet<String> addresses = new LinkedHashSet<>();
        if (isHeadless(service)) {
            forEachReady(service, (_, endpoint) -> {
                if (label(endpoint).equals(host)) {
                    addresses.add(endpoint.getAddresses().getFirst());
                }
            });
        }
        return addresses.isEmpty() ? new Lookup.Nothing() : new Lookup.Hosts(List.copyOf(addresses));
    }

    /** Resolves an SRV name such as {@code _http._tcp}. */
    private Lookup port(Service service, String port, String protocol) {
        if (!port.startsWith("_") || !protocol.startsWith("_")) {
            return new Lookup.Nothing();
        }
        String name = port.substring(1);
        String wanted = protocol.substring(1).toUpperCase(Locale.ROOT);
        Name own = nameOf(service);
        List<SrvTarget> places = new ArrayList<>();
        if (own != null && isHeadless(service)) {
            forEachReady(service, (slice, endpoint) -> {
                Name host = name(label(endpoint) + "." + own);
                for (EndpointPort one : requireNonNullElse(slice.getPorts(), List.<EndpointPort>of())) {
                    if (host != null && name.equals(one.getName()) && wanted.equals(one.getProtocol())
                            && one.getPort() != null) {
                        places.add(new SrvTarget(host, endpoint.getAddresses().getFirst(), one.getPort()));
                    }
                }
            });
        } else if (own != null) {
            for (ServicePort one : requireNonNullElse(service.getSpec().getPorts(), List.<ServicePort>of())) {
                if (name.equals(one.getName()) && wanted.equals(requireNonNullElse(one.getProtocol(), "TCP"))) {
                    places.add(new SrvTarget(own, service.getSpec().getClusterIP(), one.getPort()));
                }
            }
        }
        return places.isEmpty() ? new Lookup.Nothing() : new Lookup.SrvTargets(places);
    }

    /** Returns the name of the Service with this cluster IP, or null. */
    @Nullable
    Name at(String address) {
        Service service = cluster.at(address);
        return service == null ? null : nameOf(service);
    }

    private static @Nullable Name nameOf(Service service) {
        return name(service.getMetadata().getName() + "." + service.getMetadata().getNamespace() + ".svc." + ORIGIN);
    }

    private interface Visitor {
        void visit(EndpointSlice slice, Endpoint endpoint);
    }

    private void forEachReady(Service service, Visitor visitor) {
        for (EndpointSlice slice : cluster.slices(service)) {
            for (Endpoint endpoint : requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of())) {
                boolean ready = endpoint.getConditions() == null
                        || !Boolean.FALSE.equals(endpoint.getConditions().getReady());
                if (ready && "IPv4".equals(slice.getAddressType())) {
                    visitor.visit(slice, endpoint);
                }
            }
        }
    }

    /** Returns an endpoint's DNS label: its hostname, or else its dashed address. */
    private static String label(Endpoint endpoint) {
        String host = endpoint.getHostname();
        return host == null || host.isEmpty() ? endpoint.getAddresses().getFirst().replace('.', '-') : host;
    }

    private static boolean isHeadless(Service service) {
        return "None".equals(service.getSpec().getClusterIP());
    }

    private static @Nullable Name name(@Nullable String text) {
        try {
            return text == null ? null : Name.fromString(text, Name.root);
        } catch (TextParseException _) {
            return null;
        }
    }
}
