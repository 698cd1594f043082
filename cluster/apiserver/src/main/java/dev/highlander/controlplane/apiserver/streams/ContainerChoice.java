package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.List;

/** Selects the container for a log, exec or attach request. */
final class ContainerChoice {
    private static final String DEFAULT = "kubectl.kubernetes.io/default-container";

    private ContainerChoice() {}

    /**
     * Returns the name of the selected container.
     *
     * @param wanted the requested name, or empty for the default container
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if the container does not exist or the
     *     choice is ambiguous
     */
    static String of(ObjectNode pod, String wanted) {
        String name = pod.path("metadata").path("name").asText();
        List<String> main = names(pod.path("spec").path("containers"));
        List<String> init = names(pod.path("spec").path("initContainers"));
        List<String> ephemeral = names(pod.path("spec").path("ephemeralContainers"));
        if (wanted.isEmpty()) {
            if (main.size() == 1 && init.isEmpty() && ephemeral.isEmpty()) {
                return main.getFirst();
            }
            String annotated = pod.path("metadata").path("annotations").path(DEFAULT).asText();
            if (main.contains(annotated)) {
                return annotated;
            }
            String choice = "a container name must be specified for pod " + name + ", choose one of: ["
                    + String.join(" ", main) + "]";
            throw ApiStatus.badRequest(init.isEmpty()
                    ? choice
                    : choice + " or one of the init containers: [" + String.join(" ", init) + "]");
        }
        if (!main.contains(wanted) && !init.contains(wanted) && !ephemeral.contains(wanted)) {
            throw ApiStatus.badRequest("container " + wanted + " is not valid for pod " + name);
        }
        return wanted;
    }

    private static List<String> names(JsonNode containers) {
        List<String> names = new ArrayList<>();
        containers.forEach(container -> names.add(container.path("name").asText()));
        return names;
    }
}
