package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A pod's own limits, which are the default of each of its containers. Highlander 0.7.0 ignored them, and a container that it started
 * could be killed by them. So a running container has them only if a marker file says that it started with them.
 */
final class PodLimits {
    /** Not a valid volume name, so it cannot clash. */
    private static final String MARKERS = ".pod-limits";

    private PodLimits() {}

    static Map<String, Quantity> of(Pod pod) {
        ResourceRequirements resources = pod.getSpec().getResources();
        return resources == null || resources.getLimits() == null ? Map.of() : resources.getLimits();
    }

    /** Call this before the container starts. */
    static void mark(Pod pod, Attempt attempt, ContainerRuntime runtime) throws IOException {
        if (!of(pod).isEmpty()) {
            Path marker = marker(attempt, runtime);
            Files.createDirectories(marker.getParent());
            Files.write(marker, new byte[0]);
        }
    }

    static Map<String, Quantity> ofRunning(Pod pod, Attempt attempt, ContainerRuntime runtime) {
        return !of(pod).isEmpty() && Files.exists(marker(attempt, runtime)) ? of(pod) : Map.of();
    }

    private static Path marker(Attempt attempt, ContainerRuntime runtime) {
        return runtime.volumes(attempt.pod()).resolve(MARKERS).resolve(attempt.container());
    }
}
