package dev.highlander.workloads.guard.placement;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes that a decision needs. None is read while all pods are ready.
 *
 * @param byName those of unready pods and silent holders; if one of them is silent, also those of standbys
 * @param census empty if no node is silent or has shut down, or the controller cannot list nodes
 */
public record Nodes(Map<String, NodeView> byName, Optional<Census> census) {
    public static final Nodes NONE = new Nodes(Map.of(), Optional.empty());

    /**
     * A count of the cluster's nodes, or of a sample. Those that are out of service do not count.
     *
     * @param recovering whether most nodes were silent so recently that the last of them may only be late
     */
    public record Census(int silent, int all, boolean recovering) {
        public static Census of(Collection<NodeView> nodes, boolean recovering) {
            List<NodeView> counted = nodes.stream().filter(node -> node.outOfService().isEmpty()).toList();
            return new Census((int) counted.stream().filter(NodeView::isSilent).count(), counted.size(), recovering);
        }

        public boolean isMostlySilent() {
            return 2 * silent > all;
        }
    }

    public Optional<NodeView> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Empty if the pod has no node, or that was not read. */
    public Optional<NodeView> of(Pod pod) {
        return Optional.ofNullable(pod.getSpec().getNodeName()).flatMap(this::named);
    }
}
