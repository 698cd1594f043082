package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.AffinityTerm;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the pod's required affinity and anti-affinity, and the required anti-affinity of existing pods
 * (InterPodAffinity).
 */
final class PodAffinityFilter implements Filter {
    private static final Refusal NOT_NEAR = Refusal.lasting("node(s) didn't match pod affinity rules");
    private static final Refusal TOO_NEAR = Refusal.passing("node(s) didn't match pod anti-affinity rules");
    private static final Refusal UNWANTED = Refusal.passing("node(s) didn't satisfy existing pods anti-affinity rules");

    @Override
    public @Nullable Test prepare(PodFacts pod, Cluster cluster) {
        Domains unwanted = unwanted(pod, cluster);
        if (pod.demands().near().isEmpty() && pod.demands().apart().isEmpty() && unwanted.isEmpty()) {
            return null;
        }
        // As in Kubernetes, an existing pod counts for affinity only if it matches all terms.
        Domains near = matchingDomains(cluster, pod.demands().near(), true);
        Domains apart = matchingDomains(cluster, pod.demands().apart(), false);
        boolean firstOfItsKind = near.isEmpty() && matchesItself(pod, cluster);
        return node -> {
            for (AffinityTerm term : pod.demands().near()) {
                boolean here = firstOfItsKind
                        ? node.place(term.topologyKey()) != null
                        : near.contain(term.topologyKey(), node);
                if (!here) {
                    return NOT_NEAR;
                }
            }
            if (apart.containAny(node)) {
                return TOO_NEAR;
            }
            return unwanted.containAny(node) ? UNWANTED : null;
        };
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return EnumSet.of(ClusterEvent.NODES, ClusterEvent.PODS, ClusterEvent.NAMESPACES);
    }

    @Override
    public boolean heeds(PodFacts pod, PodFacts other, Cluster cluster) {
        return anyMatches(pod.demands().near(), other, cluster) || anyMatches(pod.demands().apart(), other, cluster)
                || anyMatches(other.demands().apart(), pod, cluster);
    }

    private static boolean anyMatches(List<AffinityTerm> terms, PodFacts pod, Cluster cluster) {
        if (terms.isEmpty()) {
            return false;
        }
        String namespace = pod.name().namespace();
        Map<String, String> namespaceLabels = cluster.namespaceLabels(namespace);
        return terms.stream().anyMatch(term -> term.matches(namespace, namespaceLabels, pod.labels()));
    }

    /** Returns the domains of existing pods whose anti-affinity matches this pod. */
    private static Domains unwanted(PodFacts pod, Cluster cluster) {
        Domains unwanted = new Domains();
        String namespace = pod.name().namespace();
        Map<String, String> namespaceLabels = cluster.namespaceLabels(namespace);
        cluster.apartTerms().forEach(namespace, (term, perNode) -> {
            if (term.matches(namespace, namespaceLabels, pod.labels())) {
                unwanted.add(term.topologyKey(), perNode.keySet());
            }
        });
        return unwanted;
    }

    /** Returns the domains of existing pods that match all terms or, if not {@code all}, any term. */
    private static Domains matchingDomains(Cluster cluster, List<AffinityTerm> terms, boolean all) {
        Domains places = new Domains();
        for (AffinityTerm term : terms) {
            List<AffinityTerm> required = all ? terms : List.of(term);
            for (String namespace : cluster.namespacesOf(term)) {
                Map<String, String> namespaceLabels = cluster.namespaceLabels(namespace);
                cluster.groups(namespace).forEach((group, perNode) -> {
                    if (required.stream().allMatch(one -> one.matches(namespace, namespaceLabels, group.labels()))) {
                        places.add(term.topologyKey(), perNode.keySet());
                    }
                });
            }
        }
        return places;
    }

    /**
     * Whether the pod matches its own affinity terms. Without this exception, the first pod of such a group could never
     * be scheduled.
     */
    private static boolean matchesItself(PodFacts pod, Cluster cluster) {
        String namespace = pod.name().namespace();
        Map<String, String> namespaceLabels = cluster.namespaceLabels(namespace);
        return pod.demands().near().stream().allMatch(term -> term.matches(namespace, namespaceLabels, pod.labels()));
    }

    /** A set of topology domains, by topology key. */
    private static final class Domains {
        private final Map<String, Set<String>> values = new HashMap<>();

        void add(String key, Set<NodeState> nodes) {
            for (NodeState node : nodes) {
                String value = node.place(key);
                if (value != null) {
                    values.computeIfAbsent(key, _ -> new HashSet<>()).add(value);
                }
            }
        }

        boolean contain(String key, NodeState node) {
            Set<String> of = values.get(key);
            String value = node.place(key);
            return of != null && value != null && of.contains(value);
        }

        boolean containAny(NodeState node) {
            for (String key : values.keySet()) {
                if (contain(key, node)) {
                    return true;
                }
            }
            return false;
        }

        boolean isEmpty() {
            return values.isEmpty();
        }
    }
}
