package dev.highlander.controlplane.node.network;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One address and port of a Service, with its endpoints.
 *
 * @param listen where clients connect
 * @param backends the endpoints; empty if no pod can serve
 * @param affinity the session affinity timeout; zero for none
 */
record Frontend(Listen listen, List<Backend> backends, Duration affinity) {
    /** The address at which every node opens node ports. */
    static final String NODE = "127.0.0.1";
    private static final Duration USUAL_AFFINITY = Duration.ofHours(3);

    /** The proxied protocols. */
    enum Protocol {
        TCP,
        UDP
    }

    /**
     * A listening address.
     *
     * @param address an IPv4 address
     */
    record Listen(Protocol protocol, String address, int port) {
        @Override
        public String toString() {
            return address + ":" + port + "/" + protocol;
        }
    }

    /** An endpoint's IP address and port. */
    record Backend(String address, int port) {}

    /**
     * Returns a Service's cluster IP ports and node ports on one node.
     *
     * @param slices the Service's EndpointSlices
     * @param node the node's name, for the Local traffic policies
     */
    static List<Frontend> of(Service service, List<EndpointSlice> slices, String node) {
        List<Frontend> fronts = new ArrayList<>();
        var spec = service.getSpec();
        Duration affinity = affinity(service);
        for (ServicePort port : requireNonNullElse(spec.getPorts(), List.<ServicePort>of())) {
            Protocol protocol = switch (requireNonNullElse(port.getProtocol(), "TCP")) {
                case "TCP" -> Protocol.TCP;
                case "UDP" -> Protocol.UDP;
                default -> null;
            };
            if (protocol == null) {
                continue; // SCTP is not proxied
            }
            if (hasAddress(service)) {
                fronts.add(new Frontend(new Listen(protocol, spec.getClusterIP(), port.getPort()),
                        backends(port, slices, "Local".equals(spec.getInternalTrafficPolicy()) ? node : ""),
                        affinity));
            }
            if (port.getNodePort() != null && port.getNodePort() > 0) {
                fronts.add(new Frontend(new Listen(protocol, NODE, port.getNodePort()),
                        backends(port, slices, "Local".equals(spec.getExternalTrafficPolicy()) ? node : ""),
                        affinity));
            }
        }
        return fronts;
    }

    /** The same port and backends at another address. */
    Frontend at(String address) {
        return new Frontend(new Listen(listen.protocol(), address, listen.port()), backends, affinity);
    }

    /** Whether the Service has a cluster IP. */
    static boolean hasAddress(Service service) {
        String address = service.getSpec().getClusterIP();
        return address != null && !address.isEmpty() && !address.equals("None")
                && !"ExternalName".equals(service.getSpec().getType());
    }

    private static Duration affinity(Service service) {
        var spec = service.getSpec();
        if (!"ClientIP".equals(spec.getSessionAffinity())) {
            return Duration.ZERO;
        }
        Integer seconds = spec.getSessionAffinityConfig() == null
                || spec.getSessionAffinityConfig().getClientIP() == null
                        ? null
                        : spec.getSessionAffinityConfig().getClientIP().getTimeoutSeconds();
        return seconds == null ? USUAL_AFFINITY : Duration.ofSeconds(seconds);
    }

    /** Returns the ready endpoints or, if there are none, the terminating ones that still serve, as kube-proxy does. */
    private static List<Backend> backends(ServicePort port, List<EndpointSlice> slices, String onlyNode) {
        Set<Backend> ready = new LinkedHashSet<>();
        Set<Backend> ending = new LinkedHashSet<>();
        for (EndpointSlice slice : slices) {
            int number = number(port, slice);
            if (number == 0 || "FQDN".equals(slice.getAddressType())) {
                continue;
            }
            for (Endpoint endpoint : requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of())) {
                if (!onlyNode.isEmpty() && !onlyNode.equals(endpoint.getNodeName())) {
                    continue;
                }
                EndpointConditions conditions = requireNonNullElse(endpoint.getConditions(),
                        new EndpointConditions());
                Backend backend = new Backend(endpoint.getAddresses().getFirst(), number);
                if (!Boolean.FALSE.equals(conditions.getReady())) {
                    ready.add(backend);
                } else if (Boolean.TRUE.equals(conditions.getServing())
                        && Boolean.TRUE.equals(conditions.getTerminating())) {
                    ending.add(backend);
                }
            }
        }
        return List.copyOf(ready.isEmpty() ? ending : ready);
    }

    /** Returns the slice's port for a Service port, or 0 if it has none. */
    private static int number(ServicePort port, EndpointSlice slice) {
        String name = requireNonNullElse(port.getName(), "");
        for (EndpointPort one : requireNonNullElse(slice.getPorts(), List.<EndpointPort>of())) {
            if (name.equals(requireNonNullElse(one.getName(), ""))
                    && requireNonNullElse(one.getProtocol(), "TCP").equals(
                            requireNonNullElse(port.getProtocol(), "TCP"))) {
                // A slice port without a number means all ports, so use the Service's target port.
                return one.getPort() == null ? target(port) : one.getPort();
            }
        }
        return 0;
    }

    private static int target(ServicePort port) {
        IntOrString target = port.getTargetPort();
        return target == null || target.getIntVal() == null ? port.getPort() : target.getIntVal();
    }
}
