package dev.highlander.workloads.guard.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the fields of a container that do not work under the guard. */
final class UnsupportedFields {
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> HANDLERS = List.of("/startupProbe", "/livenessProbe", "/readinessProbe",
            "/lifecycle/postStart", "/lifecycle/preStop");
    private static final List<String> REQUESTS = List.of("/httpGet", "/grpc", "/tcpSocket");
    /** The fields of a request that {@link GatedProbes} passes on. */
    private static final Set<String> SUPPORTED = Set.of("host", "port", "path", "scheme", "httpHeaders", "service");

    private final Map<String, JsonNode> originals = new HashMap<>();

    /** Remembers a pod's containers before they are guarded. */
    UnsupportedFields(PodSpec unguarded) {
        PodContainers.all(unguarded)
                .forEach(container -> originals.put(container.getName(), JSON.valueToTree(container)));
    }

    List<String> warnings(PodSpec guarded) {
        List<String> warnings = new ArrayList<>();
        for (Container container : PodContainers.all(guarded).filter(PodContainers::isGated).toList()) {
            if ("Never".equals(container.getRestartPolicy()) && !"Never".equals(guarded.getRestartPolicy())) {
                warnings.add("container " + container.getName() + " has restartPolicy `Never`, so it stays down after"
                        + " the gate has stopped it for a lost lease; remove that field");
            }
            if (!seLinuxLevel(container, guarded).equals(seLinuxLevel(HelperPods.agentOf(guarded), guarded))) {
                warnings.add("container " + container.getName() + " has another seLinuxOptions.level than the main"
                        + " container, so SELinux may keep it from the agent's files, and then it never starts;"
                        + " set one level in the pod's securityContext, or declare the container passive");
            }
            droppedFields(container).forEach(field -> warnings.add("container " + container.getName() + ": the guard"
                    + " ignores " + field
                    + " when it makes that request; if the request then fails, use `exec` instead"));
        }
        return warnings;
    }

    /** The container's own, else the pod's; empty if the runtime chooses one for the whole pod. */
    private static String seLinuxLevel(Container container, PodSpec pod) {
        JsonNode own = JSON.valueToTree(container.getSecurityContext());
        JsonNode shared = JSON.valueToTree(pod.getSecurityContext());
        return own.at("/seLinuxOptions/level").asText(shared.at("/seLinuxOptions/level").asText(""));
    }

    private List<String> droppedFields(Container container) {
        JsonNode after = JSON.valueToTree(container);
        JsonNode before = originals.getOrDefault(container.getName(), after);
        return HANDLERS.stream().flatMap(handler -> REQUESTS.stream().map(request -> handler + request))
                .filter(request -> after.at(request).isMissingNode())
                .flatMap(request -> before.at(request).propertyStream().map(Map.Entry::getKey)
                        .filter(field -> !SUPPORTED.contains(field))
                        .map(field -> request.substring(1).replace('/', '.') + "." + field))
                .toList();
    }
}
