package dev.highlander.controlplane.node.fleet;

import dev.highlander.controlplane.node.NodeUsage;
import dev.highlander.controlplane.node.runtime.Stats;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** What running simulated containers report for {@code kubectl top} and autoscalers: half of their requests, or 1m and 1Mi without. */
final class SimulatedUsage {
    private SimulatedUsage() {}

    /** The counters of each container and then of their node, which count from {@code start}. */
    static List<NodeUsage.Used> of(Collection<Pod> pods, Instant start, Instant now) {
        long elapsed = Duration.between(start, now).toNanos();
        List<NodeUsage.Used> all = new ArrayList<>();
        for (Pod pod : pods) {
            if (pod.getStatus() != null && "Running".equals(pod.getStatus().getPhase())) {
                for (Container container : pod.getSpec().getContainers()) {
                    all.add(new NodeUsage.Used(pod.getMetadata().getNamespace(), pod.getMetadata().getName(),
                            container.getName(), now, new Stats(Math.round(usage(container, "cpu", 0.001) * elapsed),
                                    Math.round(usage(container, "memory", 1 << 20)), 1)));
                }
            }
        }
        all.add(new NodeUsage.Used("", "", "", now,
                new Stats(all.stream().mapToLong(used -> used.stats().cpuNanos()).sum(),
                        all.stream().mapToLong(used -> used.stats().memoryBytes()).sum(), 0)));
        return all;
    }

    private static double usage(Container container, String resource, double withoutRequest) {
        Map<String, Quantity> requests = container.getResources() == null
                ? null
                : container.getResources().getRequests();
        Quantity request = requests == null ? null : requests.get(resource);
        return request == null ? withoutRequest : request.getNumericalAmount().doubleValue() / 2;
    }
}
