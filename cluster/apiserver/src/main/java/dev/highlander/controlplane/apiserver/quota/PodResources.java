package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * What a pod asks for and may use in all: the sum of its containers, or what its init containers need at some moment if that is more. Those
 * of them that run on (sidecars) count from their start to the end.
 *
 * @param requests what it asks for
 * @param limits what it may use; a resource that no container limits is not there
 */
record PodResources(Amounts requests, Amounts limits) {
    static PodResources of(JsonNode pod) {
        JsonNode spec = pod.path("spec");
        Amounts overhead = Amounts.read(spec.path("overhead"));
        Amounts limits = sum(spec, "limits");
        return new PodResources(sum(spec, "requests").plus(overhead),
                limits.plus(overhead.only(limits.all().keySet())));
    }

    private static Amounts sum(JsonNode spec, String side) {
        Amounts together = Amounts.NONE;
        for (JsonNode container : spec.path("containers")) {
            together = together.plus(of(container, side));
        }
        Amounts running = Amounts.NONE;
        Amounts beginning = Amounts.NONE;
        for (JsonNode container : spec.path("initContainers")) {
            Amounts own = of(container, side);
            if (container.path("restartPolicy").asText().equals("Always")) {
                together = together.plus(own);
                running = running.plus(own);
                beginning = beginning.max(running);
            } else {
                beginning = beginning.max(running.plus(own));
            }
        }
        return together.max(beginning);
    }

    /** What one container asks for ({@code requests}) or may use ({@code limits}). */
    static Amounts of(JsonNode container, String side) {
        return Amounts.read(container.path("resources").path(side));
    }
}
