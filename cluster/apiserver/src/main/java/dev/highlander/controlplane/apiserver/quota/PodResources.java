package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

/**
 * A pod's effective requests and limits: the sum over its containers and sidecars, or the peak during initialization or
 * the pod-level amount if that is higher, plus overhead.
 *
 * @param requests the effective requests
 * @param limits the effective limits; omits resources that no container limits
 */
record PodResources(ResourceList requests, ResourceList limits) {
    static PodResources of(JsonNode pod) {
        return total(pod.path("spec"), MissingNode.getInstance());
    }

    /** Also counts what the containers still hold during a resize. */
    static PodResources heldBy(JsonNode pod) {
        return total(pod.path("spec"), pod.path("status"));
    }

    private static PodResources total(JsonNode spec, JsonNode status) {
        ResourceList overhead = ResourceList.read(spec.path("overhead"));
        ResourceList limits = sum(spec, status, "limits");
        return new PodResources(sum(spec, status, "requests").plus(overhead),
                limits.plus(overhead.only(limits.all().keySet())));
    }

    private static ResourceList sum(JsonNode spec, JsonNode status, String side) {
        ResourceList together = ResourceList.NONE;
        for (JsonNode container : spec.path("containers")) {
            together = together.plus(held(container, status.path("containerStatuses"), side));
        }
        ResourceList running = ResourceList.NONE;
        ResourceList beginning = ResourceList.NONE;
        for (JsonNode container : spec.path("initContainers")) {
            ResourceList own = held(container, status.path("initContainerStatuses"), side);
            if (container.path("restartPolicy").asText().equals("Always")) {
                together = together.plus(own);
                running = running.plus(own);
                beginning = beginning.max(running);
            } else {
                beginning = beginning.max(running.plus(own));
            }
        }
        return together.max(beginning).max(of(spec, side));
    }

    private static ResourceList held(JsonNode container, JsonNode statuses, String side) {
        ResourceList held = of(container, side);
        for (JsonNode status : statuses) {
            if (status.path("name").equals(container.path("name")) && status.hasNonNull("resources")) {
                held = held.max(of(status, side));
                if (side.equals("requests")) {
                    held = held.max(ResourceList.read(status.path("allocatedResources")));
                }
            }
        }
        return held;
    }

    /** Returns a container's {@code requests} or {@code limits}. */
    static ResourceList of(JsonNode container, String side) {
        return ResourceList.read(container.path("resources").path(side));
    }
}
