package dev.highlander.controlplane.controllers.endpoint;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHintsBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The desired endpoints of a Service's EndpointSlices. Terminating pods are included and marked as such.
 *
 * @param byShape the endpoints, grouped by address type and ports
 * @param nodeUnknown whether a pod was skipped because its node is not known yet
 */
record SliceEndpoints(Map<SliceShape, List<Endpoint>> byShape, boolean nodeUnknown) {
    private static final String ZONE = "topology.kubernetes.io/zone";

    static SliceEndpoints of(Service service, List<Pod> pods, ClusterView view) {
        boolean publish = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
        boolean nodeUnknown = false;
        Map<SliceShape, List<Endpoint>> byShape = new LinkedHashMap<>();
        for (Pod pod : pods) {
            Node node = pod.getSpec().getNodeName() == null
                    ? null
                    : view.all(Node.class).get(pod.getSpec().getNodeName());
            List<EndpointPort> ports = ports(service, pod);
            if (node == null && !publish) {
                nodeUnknown = true;
            } else if (!ports.isEmpty() || service.getSpec().getPorts().isEmpty()) {
                byShape.computeIfAbsent(new SliceShape(SliceShape.IPV4, ports), _ -> new ArrayList<>())
                        .add(endpoint(service, pod, node, publish));
            }
        }
        return new SliceEndpoints(byShape, nodeUnknown);
    }

    private static List<EndpointPort> ports(Service service, Pod pod) {
        List<EndpointPort> ports = new ArrayList<>();
        for (ServicePort port : service.getSpec().getPorts()) {
            Integer number = ServicePods.port(pod, port);
            if (number != null) {
                ports.add(new EndpointPortBuilder().withName(port.getName() == null ? "" : port.getName())
                        .withPort(number).withProtocol(ServicePods.protocol(port.getProtocol()))
                        .withAppProtocol(port.getAppProtocol()).build());
            }
        }
        return ports;
    }

    private static Endpoint endpoint(Service service, Pod pod, @Nullable Node node, boolean publish) {
        boolean serving = PodStates.ready(pod);
        boolean terminating = pod.getMetadata().getDeletionTimestamp() != null;
        boolean ready = publish || (serving && !terminating);
        String zone = zone(node);
        return new EndpointBuilder().withAddresses(ServicePods.address(pod))
                .withNewConditions().withReady(ready).withServing(serving).withTerminating(terminating).endConditions()
                .withNodeName(pod.getSpec().getNodeName()).withZone(zone)
                .withHostname(ServicePods.hostname(pod, service))
                .withHints(ready ? hints(service, zone) : null)
                .withTargetRef(new ObjectReferenceBuilder().withKind("Pod")
                        .withNamespace(pod.getMetadata().getNamespace()).withName(pod.getMetadata().getName())
                        .withUid(pod.getMetadata().getUid()).build())
                .build();
    }

    private static @Nullable String zone(@Nullable Node node) {
        return node == null || node.getMetadata().getLabels() == null
                ? null
                : node.getMetadata().getLabels().get(ZONE);
    }

    /** Returns a hint for the endpoint's own zone if trafficDistribution is PreferSameZone, or its older name. */
    private static @Nullable EndpointHints hints(Service service, @Nullable String zone) {
        String distribution = service.getSpec().getTrafficDistribution();
        return zone != null && ("PreferSameZone".equals(distribution) || "PreferClose".equals(distribution))
                ? new EndpointHintsBuilder().addNewForZone().withName(zone).endForZone().build()
                : null;
    }
}
