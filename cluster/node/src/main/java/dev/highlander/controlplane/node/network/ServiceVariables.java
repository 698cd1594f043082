package dev.highlander.controlplane.node.network;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the kubelet's service environment variables: {@code WEB_SERVICE_HOST}, {@code WEB_SERVICE_PORT} and the legacy
 * Docker link variables. Pure.
 */
final class ServiceVariables {
    private static final String API = "kubernetes";

    private ServiceVariables() {}

    /**
     * Returns the variables for the API server and, unless enableServiceLinks is false, the Services in the pod's
     * namespace.
     */
    static Map<String, String> of(Pod pod, Collection<Service> services) {
        boolean links = !Boolean.FALSE.equals(pod.getSpec().getEnableServiceLinks());
        String namespace = pod.getMetadata().getNamespace();
        Map<String, Service> told = new TreeMap<>();
        for (Service service : services) {
            String name = service.getMetadata().getName();
            if (!Frontend.hasAddress(service)) {
                continue;
            }
            if (links && service.getMetadata().getNamespace().equals(namespace)) {
                told.put(name, service);
            } else if (name.equals(API) && service.getMetadata().getNamespace().equals("default")) {
                told.putIfAbsent(name, service);
            }
        }
        Map<String, String> variables = new LinkedHashMap<>();
        told.values().forEach(service -> add(service.getMetadata().getName(), service.getSpec().getClusterIP(),
                requireNonNullElse(service.getSpec().getPorts(), List.of()), variables));
        return variables;
    }

    private static void add(String name, String address, List<ServicePort> ports, Map<String, String> variables) {
        String prefix = variable(name);
        variables.put(prefix + "_SERVICE_HOST", address);
        boolean first = true;
        for (ServicePort port : ports) {
            String number = Integer.toString(port.getPort());
            if (first) {
                variables.put(prefix + "_SERVICE_PORT", number);
            }
            if (port.getName() != null && !port.getName().isEmpty()) {
                variables.put(prefix + "_SERVICE_PORT_" + variable(port.getName()), number);
            }
            String protocol = requireNonNullElse(port.getProtocol(), "TCP");
            String url = protocol.toLowerCase(Locale.ROOT) + "://" + address + ":" + number;
            if (first) {
                variables.put(prefix + "_PORT", url);
            }
            String link = prefix + "_PORT_" + number + "_" + protocol;
            variables.put(link, url);
            variables.put(link + "_PROTO", protocol.toLowerCase(Locale.ROOT));
            variables.put(link + "_PORT", number);
            variables.put(link + "_ADDR", address);
            first = false;
        }
    }

    /** Points the API server's variables at its real address, for when its cluster IP is unreachable. */
    static void reach(String address, int port, Map<String, String> variables) {
        variables.keySet().removeIf(name -> name.startsWith("KUBERNETES_PORT"));
        variables.put("KUBERNETES_SERVICE_HOST", address);
        variables.put("KUBERNETES_SERVICE_PORT", Integer.toString(port));
        variables.put("KUBERNETES_SERVICE_PORT_HTTPS", Integer.toString(port));
    }

    private static String variable(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
