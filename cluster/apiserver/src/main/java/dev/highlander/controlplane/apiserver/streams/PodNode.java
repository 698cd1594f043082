package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.status.ApiStatus;

/** Finds the node that a pod is bound to. */
final class PodNode {
    private PodNode() {}

    /**
     * The name of the pod's node.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if it has none yet
     */
    static String of(ObjectNode pod) {
        String node = pod.path("spec").path("nodeName").asText();
        if (node.isEmpty()) {
            throw ApiStatus.badRequest(
                    "pod " + pod.path("metadata").path("name").asText() + " does not have a host assigned");
        }
        return node;
    }
}
