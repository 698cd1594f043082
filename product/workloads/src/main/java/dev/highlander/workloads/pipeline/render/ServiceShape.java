package dev.highlander.workloads.pipeline.render;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.Port;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The Services by which the pods of services and persistent sets are found. */
final class ServiceShape {
    private static final String NO_ADDRESS = "None";

    private ServiceShape() {}

    /** The Service of a service; none without ports, as Kubernetes has no such Service. */
    static Optional<Service> of(WorkloadKey key, ServiceSpec spec, RenderIdentity identity) {
        return spec.template().firstPort().isEmpty()
                ? Optional.empty()
                : Optional.of(service(key, key.name(), spec.template(), identity, Optional.empty()));
    }

    /**
     * The Service of a persistent set. It has no address of its own, so that each pod has a name; but that would pass over service ports
     * that differ from the containers', which only an address can translate.
     */
    static Service of(WorkloadKey key, PersistentSpec spec, RenderIdentity identity) {
        boolean translates = spec.template().ports().stream()
                .anyMatch(port -> port.servicePort().map(outside -> outside != port.containerPort()).orElse(false));
        return service(key, spec.serviceName().orElse(key.name()), spec.template(), identity,
                translates ? Optional.empty() : Optional.of(NO_ADDRESS));
    }

    private static Service service(WorkloadKey key, String name, PodTemplate template, RenderIdentity identity,
            Optional<String> address) {
        PodShape shape = new PodShape(key, template, identity, Optional.empty(), List.of());
        return new ServiceBuilder().withMetadata(shape.metadata(name)).withNewSpec()
                .withClusterIP(address.orElse(null)).withSelector(PodOwners.selector(key))
                .withPorts(ports(template)).endSpec().build();
    }

    /** The short field's ports; without any, those of the main container in {@code template}. */
    private static List<ServicePort> ports(PodTemplate template) {
        return template.ports().isEmpty()
                ? template.mainContainer().stream().flatMap(main -> main.getPorts().stream()).map(ServiceShape::port)
                        .toList()
                : template.ports().stream().map(ServiceShape::port).toList();
    }

    private static ServicePort port(ContainerPort port) {
        String protocol = requireNonNullElse(port.getProtocol(), "TCP");
        return new ServicePortBuilder()
                .withName(requireNonNullElse(port.getName(),
                        protocol.toLowerCase(Locale.ROOT) + "-" + port.getContainerPort()))
                .withProtocol(protocol).withPort(port.getContainerPort())
                .withTargetPort(new IntOrString(port.getContainerPort())).build();
    }

    private static ServicePort port(Port port) {
        return new ServicePortBuilder().withName(port.name()).withPort(port.servicePort().orElse(port.containerPort()))
                .withTargetPort(new IntOrString(port.containerPort())).build();
    }
}
