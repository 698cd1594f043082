package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A pod's effective requests and limits: the sum over its containers and sidecars, or the peak during initialization or
 * the pod-level amount if that is higher, plus overhead.
 *
 * @param requests the effective requests
 * @param limits the effective limits; omits resources that no container limits
 */
record PodResources(ResourceList requests, ResourceList limits) {
    static PodResources of(JsonNode pod) {
        JsonNode spec = pod.path("spec");
        ResourceList overhead = ResourceList.read(spec.path("overhead"));
        ResourceList limits = sum(spec, "limits");
        return new PodResources(sum(spec, "requests").plus(overhead),
                limits.plus(overhead.only(limits.all().keySet())));
    }

    private static ResourceList sum(JsonNode spec, String side) {
        ResourceList together = ResourceList.NONE;
        for (JsonNode container : spec.path("containers")) {
            together = together.plus(of(container, side));
        }
        ResourceList running = ResourceList.NONE;
        ResourceList beginning = ResourceList.NONE;
        for (JsonNode container : spec.path("initContainers")) {
            ResourceList own = of(container, side);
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

    /** Returns a container's {@code requests} or {@code limits}. */
    static ResourceList of(JsonNode container, String side) {
        return ResourceList.read(container.path("resources").path(side));
    }
}
