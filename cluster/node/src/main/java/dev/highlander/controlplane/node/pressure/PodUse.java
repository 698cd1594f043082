package dev.highlander.controlplane.node.pressure;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a pod uses of something.
 *
 * @param pod the pod
 * @param containers in bytes, by container
 * @param volumes in bytes, by volume; empty for memory
 */
public record PodUse(Pod pod, Map<String, Long> containers, Map<String, Long> volumes) {
    /** Copies the maps. */
    public PodUse {
        containers = Map.copyOf(containers);
        volumes = Map.copyOf(volumes);
    }

    /** All of it, in bytes. */
    long total() {
        return containers.values().stream().mapToLong(Long::longValue).sum()
                + volumes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** By how much it is more than the pod has asked for; negative if it is less. */
    long excess(Signal signal) {
        return total() - pod.getSpec().getContainers().stream().mapToLong(container -> requested(container, signal))
                .sum();
    }

    int priority() {
        return pod.getSpec().getPriority() == null ? 0 : pod.getSpec().getPriority();
    }

    static long requested(Container container, Signal signal) {
        return container.getResources() == null ? 0 : bytes(container.getResources().getRequests(), signal);
    }

    static long limited(Container container, Signal signal) {
        return container.getResources() == null ? 0 : bytes(container.getResources().getLimits(), signal);
    }

    private static long bytes(@Nullable Map<String, Quantity> quantities, Signal signal) {
        Quantity found = quantities == null ? null : quantities.get(signal.resource());
        return found == null ? 0 : Quantity.getAmountInBytes(found).longValue();
    }
}
