package dev.highlander.controlplane.apiserver.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.selector.LabelSelector;
import dev.highlander.controlplane.apiserver.selector.SelectorText;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Resolves a Service to its ready pods by its selector, without using EndpointSlices. */
public final class ServicePods {
    private static final int HIGHEST = 65_535;

    private ServicePods() {}

    /**
     * Returns the possible targets of a request to a Service.
     *
     * @param name the requested scheme and Service port
     * @param service the Service
     * @param pods all pods in its namespace
     * @return the addresses of the matching, ready pods
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the Service has no such port
     */
    public static List<Upstream> of(ProxyName name, ObjectNode service, List<ObjectNode> pods) {
        JsonNode port = port(name, service);
        JsonNode selector = service.path("spec").path("selector");
        List<Upstream> found = new ArrayList<>();
        if (selector.isEmpty()) {
            return found;
        }
        LabelSelector selected = LabelSelector.parse(SelectorText.of(selector));
        for (ObjectNode pod : pods) {
            if (selected.matches(labels(pod)) && isReady(pod)) {
                int target = target(port, pod);
                if (target > 0) {
                    JsonNode status = pod.path("status");
                    found.add(Upstream.at(name.scheme(), status.path("podIP").asText(),
                            status.path("hostIP").asText(), target));
                }
            }
        }
        return found;
    }

    /**
     * Parses a port number.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if it is invalid
     */
    public static int number(String port) {
        try {
            int number = Integer.parseInt(port);
            if (number >= 1 && number <= HIGHEST) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw ApiStatus.badRequest("port \"" + port + "\": expected a number from 1 to " + HIGHEST);
    }

    private static JsonNode port(ProxyName name, ObjectNode service) {
        JsonNode ports = service.path("spec").path("ports");
        for (JsonNode port : ports) {
            boolean meant = name.port().isEmpty()
                    ? ports.size() == 1 || port.path("name").asText().isEmpty()
                    : name.port().equals(port.path("name").asText()) || name.port().equals(port.path("port").asText());
            if (meant) {
                return port;
            }
        }
        throw ApiStatus.serviceUnavailable(
                "no service port \"" + name.port() + "\" found for service \"" + name.name() + "\"", 0);
    }

    /** Resolves a Service port's {@code targetPort} for a pod, or returns 0 if the pod has no port of that name. */
    private static int target(JsonNode port, ObjectNode pod) {
        @Nullable
        JsonNode target = port.get("targetPort");
        if (target == null || target.isNull() || target.asText().isEmpty() || target.asText().equals("0")) {
            return port.path("port").asInt();
        }
        if (target.isNumber()) {
            return target.asInt();
        }
        for (JsonNode container : pod.path("spec").path("containers")) {
            for (JsonNode known : container.path("ports")) {
                if (known.path("name").asText().equals(target.asText())) {
                    return known.path("containerPort").asInt();
                }
            }
        }
        return 0;
    }

    private static boolean isReady(ObjectNode pod) {
        for (JsonNode condition : pod.path("status").path("conditions")) {
            if (condition.path("type").asText().equals("Ready")) {
                return condition.path("status").asText().equals("True");
            }
        }
        return false;
    }

    private static Map<String, String> labels(ObjectNode pod) {
        Map<String, String> labels = new HashMap<>();
        pod.path("metadata").path("labels").properties()
                .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
        return labels;
    }
}
