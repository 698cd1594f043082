package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.AffinityPreference;
import dev.highlander.controlplane.scheduler.model.AffinityTerm;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Scores nodes by preferred pod affinity and anti-affinity, both the incoming pod's and that of existing pods. Each
 * matching pod in a domain adds the term's weight. An existing pod's required affinity has weight 1.
 */
final class PodAffinityScore implements Score {
    @Override
    public int weight() {
        return 2;
    }

    @Override
    public long @Nullable [] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes) {
        // The sum of weights, by topology key and domain.
        Map<String, Map<String, Long>> sums = new HashMap<>();
        addOwnPreferences(pod, cluster, sums);
        addOthers(pod, cluster, sums);
        if (sums.isEmpty()) {
            return null;
        }
        long[] marks = new long[nodes.size()];
        long most = Long.MIN_VALUE;
        long least = Long.MAX_VALUE;
        for (int i = 0; i < marks.length; i++) {
            NodeState node = nodes.get(i);
            for (Map.Entry<String, Map<String, Long>> key : sums.entrySet()) {
                String value = node.place(key.getKey());
                marks[i] += value == null ? 0 : key.getValue().getOrDefault(value, 0L);
            }
            most = Math.max(most, marks[i]);
            least = Math.min(least, marks[i]);
        }
        if (most == least) {
            return null;
        }
        for (int i = 0; i < marks.length; i++) {
            marks[i] = BEST * (marks[i] - least) / (most - least);
        }
        return marks;
    }

    private static void addOwnPreferences(PodFacts pod, Cluster cluster, Map<String, Map<String, Long>> sums) {
        for (AffinityPreference preference : pod.demands().wishes()) {
            for (String namespace : cluster.namespacesOf(preference.term())) {
                cluster.groups(namespace).forEach((group, perNode) -> {
                    if (preference.term().pods().matches(group.labels())) {
                        add(sums, preference.term(), preference.weight(), perNode);
                    }
                });
            }
        }
    }

    private static void addOthers(PodFacts pod, Cluster cluster, Map<String, Map<String, Long>> sums) {
        if (cluster.preferredTerms().isEmpty() && cluster.nearTerms().isEmpty()) {
            return;
        }
        String namespace = pod.name().namespace();
        Map<String, String> namespaceLabels = cluster.namespaceLabels(namespace);
        cluster.preferredTerms().forEach(namespace, (preference, perNode) -> {
            if (preference.term().matches(namespace, namespaceLabels, pod.labels())) {
                add(sums, preference.term(), preference.weight(), perNode);
            }
        });
        cluster.nearTerms().forEach(namespace, (term, perNode) -> {
            if (term.matches(namespace, namespaceLabels, pod.labels())) {
                add(sums, term, 1, perNode);
            }
        });
    }

    private static void add(Map<String, Map<String, Long>> sums, AffinityTerm term, long weight,
            Map<NodeState, Integer> perNode) {
        perNode.forEach((node, count) -> {
            String value = node.place(term.topologyKey());
            if (value != null) {
                sums.computeIfAbsent(term.topologyKey(), _ -> new HashMap<>()).merge(value, weight * count, Long::sum);
            }
        });
    }
}
