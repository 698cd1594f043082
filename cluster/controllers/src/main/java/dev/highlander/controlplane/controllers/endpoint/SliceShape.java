package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;

/**
 * What all endpoints of a slice have in common.
 *
 * @param addressType {@code IPv4} or {@code IPv6}
 * @param ports the ports that each offers
 */
record SliceShape(String addressType, List<EndpointPort> ports) {
    static final String IPV4 = "IPv4";
    static final String IPV6 = "IPv6";

    SliceShape {
        ports = List.copyOf(ports);
    }

    static SliceShape of(EndpointSlice slice) {
        return new SliceShape(slice.getAddressType(), requireNonNullElse(slice.getPorts(), List.of()));
    }
}
