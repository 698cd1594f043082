package dev.highlander.controlplane.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the features that a pod requests but this machine or its runtime does not support. */
final class UnsupportedFeatures {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The cached result for a spec. */
    record Described(PodSpec spec, String message) {}

    private UnsupportedFeatures() {}

    /** Describes the unsupported features for the user; empty if there are none. */
    static String of(Pod pod, ContainerRuntime runtime, PodState work) {
        Described known = work.unsupported;
        if (known == null || !known.spec.equals(pod.getSpec())) {
            known = new Described(pod.getSpec(), describe(pod, runtime));
            work.unsupported = known;
        }
        return known.message;
    }

    private static String describe(Pod pod, ContainerRuntime runtime) {
        List<String> messages = new ArrayList<>(
                runtime.lacks().stream().filter(lack -> wants(pod, lack)).sorted().map(Lack::meaning).toList());
        List<String> fields = new ArrayList<>(UnsupportedFields.in(JSON.valueToTree(pod.getSpec()),
                runtime.runsImages() || runtime.virtual()));
        if (runtime.runsHostPrograms()) {
            List<Container> containers = pod.getSpec().getContainers();
            for (int i = 0; i < containers.size(); i++) {
                if (HostProgram.of(pod.getSpec(), containers.get(i)).isPresent()
                        && HostProgram.stopSignalOf(containers.get(i)).isPresent()) {
                    fields.remove("spec.containers[" + i + "].lifecycle.stopSignal");
                }
            }
        }
        if (!fields.isEmpty()) {
            messages.add("this node does not implement " + String.join(", ", fields));
        }
        return String.join("; ", messages);
    }

    private static boolean wants(Pod pod, Lack lack) {
        return switch (lack) {
            case MOUNTS -> ClientReferences.containers(pod).stream()
                    .anyMatch(container -> hasVolumes(container) || isReadOnly(container));
            case LIMITS -> !PodLimits.of(pod).isEmpty()
                    || ClientReferences.containers(pod).stream().anyMatch(UnsupportedFeatures::limited);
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

    static boolean limited(Container container) {
        Map<String, ?> limits = container.getResources() == null ? null : container.getResources().getLimits();
        return limits != null && (limits.containsKey("memory") || limits.containsKey("cpu"));
    }
}
