package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsFirst;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.EndpointPort;
import io.fabric8.kubernetes.api.model.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.EndpointSubsetBuilder;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Computes the subsets of a Service's {@code Endpoints}: addresses grouped by their ports. Pure. */
final class Subsets {
    /** The address limit of an Endpoints object. Further addresses appear only in EndpointSlices. */
    static final int MOST_ADDRESSES = 1000;

    private static final Comparator<EndpointAddress> BY_ADDRESS = comparing(EndpointAddress::getIp)
            .thenComparing(address -> address.getTargetRef().getUid());
    private static final Comparator<EndpointPort> BY_NAME = comparing(EndpointPort::getName,
            nullsFirst(naturalOrder())).thenComparing(EndpointPort::getPort).thenComparing(EndpointPort::getProtocol);

    /**
     * The subsets of a service.
     *
     * @param all the subsets, each with its addresses in order
     * @param truncated whether addresses were left out
     */
    record Limited(List<EndpointSubset> all, boolean truncated) {}

    /** Addresses that offer the same ports. */
    private record Group(List<EndpointAddress> ready, List<EndpointAddress> notReady) {
        Group() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    private Subsets() {}

    static Limited of(Service service, List<Pod> pods) {
        boolean publish = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
        Map<List<EndpointPort>, Group> groups = new LinkedHashMap<>();
        for (Pod pod : pods) {
            List<EndpointPort> ports = ports(service, pod);
            boolean leaving = pod.getMetadata().getDeletionTimestamp() != null;
            if ((leaving && !publish) || (ports.isEmpty() && !service.getSpec().getPorts().isEmpty())) {
                continue;
            }
            Group group = groups.computeIfAbsent(ports, _ -> new Group());
            (publish || PodStates.ready(pod) ? group.ready : group.notReady).add(address(service, pod));
        }
        return limited(groups);
    }

    /** Truncates to the limit, preferring ready addresses. */
    private static Limited limited(Map<List<EndpointPort>, Group> groups) {
        int ready = groups.values().stream().mapToInt(group -> group.ready.size()).sum();
        int all = ready + groups.values().stream().mapToInt(group -> group.notReady.size()).sum();
        int readyLeft = MOST_ADDRESSES;
        int notReadyLeft = Math.max(0, MOST_ADDRESSES - ready);
        List<EndpointSubset> subsets = new ArrayList<>();
        for (Map.Entry<List<EndpointPort>, Group> entry : groups.entrySet()) {
            List<EndpointAddress> first = first(entry.getValue().ready, readyLeft);
            List<EndpointAddress> second = first(entry.getValue().notReady, notReadyLeft);
            readyLeft -= first.size();
            notReadyLeft -= second.size();
            if (!first.isEmpty() || !second.isEmpty()) {
                subsets.add(new EndpointSubsetBuilder().withAddresses(first).withNotReadyAddresses(second)
                        .withPorts(entry.getKey()).build());
            }
        }
        // The cache is unordered, so sort to make the result deterministic.
        subsets.sort(comparing(subset -> subset.getPorts().toString()));
        return new Limited(subsets, all > MOST_ADDRESSES);
    }

    private static List<EndpointAddress> first(List<EndpointAddress> addresses, int most) {
        return addresses.stream().sorted(BY_ADDRESS).limit(most).toList();
    }

    private static List<EndpointPort> ports(Service service, Pod pod) {
        List<EndpointPort> ports = new ArrayList<>();
        for (ServicePort port : service.getSpec().getPorts()) {
            Integer number = ServicePods.port(pod, port);
            if (number != null) {
                String name = port.getName() == null || port.getName().isEmpty() ? null : port.getName();
                ports.add(new EndpointPortBuilder().withName(name).withPort(number)
                        .withProtocol(ServicePods.protocol(port.getProtocol())).withAppProtocol(port.getAppProtocol())
                        .build());
            }
        }
        ports.sort(BY_NAME);
        return ports;
    }

    private static EndpointAddress address(Service service, Pod pod) {
        return new EndpointAddressBuilder().withIp(ServicePods.address(pod)).withNodeName(pod.getSpec().getNodeName())
                .withHostname(ServicePods.hostname(pod, service))
                .withTargetRef(new ObjectReferenceBuilder().withKind("Pod")
                        .withNamespace(pod.getMetadata().getNamespace()).withName(pod.getMetadata().getName())
                        .withUid(pod.getMetadata().getUid()).build())
                .build();
    }
}
