package dev.highlander.controlplane.node.pressure;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pod's memory or disk usage.
 *
 * @param containers the bytes used, by container
 * @param volumes the bytes used, by volume; empty for memory
 */
public record PodUse(Pod pod, Map<String, Long> containers, Map<String, Long> volumes) {
    public PodUse {
        containers = Map.copyOf(containers);
        volumes = Map.copyOf(volumes);
    }

    /** The total usage, in bytes. */
    long total() {
        return containers.values().stream().mapToLong(Long::longValue).sum()
                + volumes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns usage minus requests. */
    long excess(Signal signal) {
        ResourceRequirements own = pod.getSpec().getResources();
        long ofContainers = pod.getSpec().getContainers().stream().mapToLong(container -> requested(container, signal))
                .sum();
        return total() - Math.max(ofContainers, own == null ? 0 : bytes(own.getRequests(), signal));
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
