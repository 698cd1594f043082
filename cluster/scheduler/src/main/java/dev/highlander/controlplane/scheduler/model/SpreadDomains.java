package dev.highlander.controlplane.scheduler.model;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that count for a spread constraint, and the label that groups them into domains. It holds nothing else of the pod, so pods of
 * different workloads share the result of {@link Cluster#domainCount}.
 *
 * @param topologyKey the label whose values are the domains
 * @param requiredKeys the labels that a node must have
 * @param nodeSelector the label values that it must have
 * @param requiredNodes terms of which it must satisfy one; null for no such condition
 * @param tolerations what must tolerate its taints; null when taints are ignored
 */
public record SpreadDomains(String topologyKey, List<String> requiredKeys, Map<String, String> nodeSelector,
        @Nullable List<NodeQuery> requiredNodes, @Nullable List<Toleration> tolerations) {
    /**
     * Applies a constraint's node affinity and taint policies.
     *
     * @param all the pod's hard constraints or its soft ones, including this one
     */
    public static SpreadDomains of(SpreadConstraint constraint, List<SpreadConstraint> all, PodDemands pod) {
        return new SpreadDomains(constraint.topologyKey(), all.stream().map(SpreadConstraint::topologyKey).toList(),
                constraint.honorAffinity() ? pod.nodeSelector() : Map.of(),
                constraint.honorAffinity() ? pod.requiredNodes() : null,
                constraint.honorTaints() ? pod.tolerations() : null);
    }

    /** The node's domain, or null when the node does not count. */
    public @Nullable String domain(NodeState node) {
        for (String key : requiredKeys) {
            if (node.place(key) == null) {
                return null;
            }
        }
        boolean counts = PodDemands.admit(nodeSelector, requiredNodes, node.facts())
                && (tolerations == null || PodDemands.keptOutBy(tolerations, node.facts()) == null);
        return counts ? node.place(topologyKey) : null;
    }

    /** The domains that the nodes form. */
    public Set<String> among(List<NodeState> nodes) {
        Set<String> domains = HashSet.newHashSet(nodes.size());
        for (NodeState node : nodes) {
            String domain = domain(node);
            if (domain != null) {
                domains.add(domain);
            }
        }
        return domains;
    }
}
