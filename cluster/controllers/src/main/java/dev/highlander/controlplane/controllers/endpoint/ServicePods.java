package dev.highlander.controlplane.controllers.endpoint;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds a Service's pods and resolves their target ports. */
final class ServicePods {
    /** The label on the endpoints of a headless Service. */
    static final String HEADLESS = "service.kubernetes.io/headless";

    private ServicePods() {}

    /** Whether the controllers manage the Service's endpoints: it has a selector and is not of type ExternalName. */
    static boolean selects(Service service) {
        return !selector(service).isEmpty() && !"ExternalName".equals(service.getSpec().getType());
    }

    /** Whether the Service has no cluster IP. */
    static boolean headless(Service service) {
        String address = service.getSpec().getClusterIP();
        return address == null || address.isEmpty() || address.equals("None");
    }

    /** The pods that a service selects and that have an address. */
    static List<Pod> of(Service service, ClusterView view) {
        Map<String, String> selector = selector(service);
        List<Pod> found = new ArrayList<>();
        for (Pod pod : view.inNamespace(Pod.class, service.getMetadata().getNamespace())) {
            if (matches(selector, pod) && !PodStates.ended(pod) && address(pod) != null) {
                found.add(pod);
            }
        }
        return found;
    }

    /** The services whose pods include this one. */
    static List<NamespacedName> servicesOf(Pod pod, ClusterView view) {
        List<NamespacedName> found = new ArrayList<>();
        for (Service service : view.inNamespace(Service.class, pod.getMetadata().getNamespace())) {
            if (selects(service) && matches(selector(service), pod)) {
                found.add(NamespacedName.of(service));
            }
        }
        return found;
    }

    /** The pod's address, or null if it has none yet. */
    static @Nullable String address(Pod pod) {
        String address = pod.getStatus() == null ? null : pod.getStatus().getPodIP();
        return address == null || address.isEmpty() ? null : address;
    }

    /** Returns the pod's hostname if its subdomain is this Service, otherwise null. */
    static @Nullable String hostname(Pod pod, Service service) {
        String hostname = pod.getSpec().getHostname();
        boolean named = hostname != null && !hostname.isEmpty()
                && service.getMetadata().getName().equals(pod.getSpec().getSubdomain());
        return named ? hostname : null;
    }

    /** Resolves a Service port's targetPort on a pod; null if the pod lacks the named port. */
    static @Nullable Integer port(Pod pod, ServicePort port) {
        IntOrString target = port.getTargetPort();
        if (target == null || target.getStrVal() == null) {
            return target == null || target.getIntVal() == null || target.getIntVal() == 0
                    ? port.getPort()
                    : target.getIntVal();
        }
        String protocol = protocol(port.getProtocol());
        for (Container container : serving(pod)) {
            for (ContainerPort open : requireNonNullElse(container.getPorts(), List.<ContainerPort>of())) {
                if (target.getStrVal().equals(open.getName()) && protocol(open.getProtocol()).equals(protocol)) {
                    return open.getContainerPort();
                }
            }
        }
        return null;
    }

    /** Defaults the protocol to TCP. */
    static String protocol(@Nullable String given) {
        return given == null || given.isEmpty() ? "TCP" : given;
    }

    /** Returns the pod's app containers and sidecars. */
    private static List<Container> serving(Pod pod) {
        List<Container> all = new ArrayList<>(pod.getSpec().getContainers());
        for (Container init : requireNonNullElse(pod.getSpec().getInitContainers(), List.<Container>of())) {
            if ("Always".equals(init.getRestartPolicy())) {
                all.add(init);
            }
        }
        return all;
    }

    private static Map<String, String> selector(Service service) {
        return requireNonNullElse(service.getSpec().getSelector(), Map.of());
    }

    private static boolean matches(Map<String, String> selector, Pod pod) {
        Map<String, String> labels = requireNonNullElse(pod.getMetadata().getLabels(), Map.of());
        return labels.entrySet().containsAll(selector.entrySet());
    }
}
