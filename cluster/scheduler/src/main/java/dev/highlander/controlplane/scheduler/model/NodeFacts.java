package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;

/**
 * The fields of a Node that affect scheduling. If they are equal, the scheduler ignores an update.
 *
 * @param cordoned {@code spec.unschedulable}
 * @param allocatable the allocatable resources
 * @param pods the maximum number of pods
 */
public record NodeFacts(String name, Map<String, String> labels, List<Taint> taints, boolean cordoned,
        Resources allocatable, long pods) {
    static final String ZONE = "topology.kubernetes.io/zone";

    public NodeFacts {
        labels = Map.copyOf(labels);
        taints = List.copyOf(taints);
    }

    public static NodeFacts of(Node node) {
        Map<String, Quantity> allocatable = node.getStatus() == null
                ? Map.of()
                : requireNonNullElse(node.getStatus().getAllocatable(), Map.<String, Quantity>of());
        List<io.fabric8.kubernetes.api.model.Taint> taints = node.getSpec() == null
                ? List.of()
                : requireNonNullElse(node.getSpec().getTaints(), List.<io.fabric8.kubernetes.api.model.Taint>of());
        Quantity pods = allocatable.get("pods");
        return new NodeFacts(node.getMetadata().getName(),
                requireNonNullElse(node.getMetadata().getLabels(), Map.<String, String>of()),
                taints.stream().map(Taint::of).toList(),
                node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable()),
                Resources.of(allocatable),
                pods == null ? 0 : pods.getNumericalAmount().longValue());
    }

    /** Its failure zone, empty when it has none. */
    public String zone() {
        return requireNonNullElse(labels.get(ZONE), "");
    }
}
