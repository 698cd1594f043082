package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.Lack;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the features that a pod requests but this machine does not support. Pure. */
final class UnsupportedFeatures {
    private UnsupportedFeatures() {}

    /** Describes the unsupported features for the user; empty if there are none. */
    static String of(Pod pod, Set<Lack> lacks) {
        return lacks.stream().filter(lack -> wants(pod, lack)).sorted().map(Lack::meaning)
                .collect(Collectors.joining("; "));
    }

    private static boolean wants(Pod pod, Lack lack) {
        return switch (lack) {
            case MOUNTS -> ClientReferences.containers(pod).stream()
                    .anyMatch(container -> hasVolumes(container) || isReadOnly(container));
            case LIMITS -> ClientReferences.containers(pod).stream().anyMatch(UnsupportedFeatures::limited);
            case TERMINALS -> ClientReferences.containers(pod).stream()
                    .anyMatch(container -> Boolean.TRUE.equals(container.getTty()));
            case PROCESSES, USERS -> false; // the first is never requested explicitly, and a lack of the second fails the start
        };
    }

    private static boolean hasVolumes(Container container) {
        return container.getVolumeMounts() != null && !container.getVolumeMounts().isEmpty();
    }

    private static boolean isReadOnly(Container container) {
        return container.getSecurityContext() != null
                && Boolean.TRUE.equals(container.getSecurityContext().getReadOnlyRootFilesystem());
    }

    private static boolean limited(Container container) {
        Map<String, ?> limits = container.getResources() == null ? null : container.getResources().getLimits();
        return limits != null && (limits.containsKey("memory") || limits.containsKey("cpu"));
    }
}
