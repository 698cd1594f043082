package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Siblings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Default spreading for pods without spread constraints: prefers nodes and, less strongly, zones with few siblings.
 * Equivalent to Kubernetes' default soft constraints, with maxSkew 3 for hosts and 5 for zones.
 */
final class SiblingScore implements Score {
    private static final int NODE_SKEW = 3;
    private static final int ZONE_SKEW = 5;

    @Override
    public int weight() {
        return 2;
    }

    @Override
    public long @Nullable [] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes) {
        Siblings.Group siblings = pod.demands().spread().isEmpty() ? cluster.siblings(pod) : null;
        if (siblings == null) {
            return null;
        }
        Set<String> zones = new HashSet<>();
        nodes.forEach(node -> zones.add(node.zone()));
        zones.remove("");
        double nodeWeight = Math.log(nodes.size() + 2);
        double zoneWeight = Math.log(zones.size() + 2);
        ToIntFunction<String> inZone = counted(pod, siblings);
        long[] crowds = new long[nodes.size()];
        for (int i = 0; i < crowds.length; i++) {
            NodeState node = nodes.get(i);
            double crowd = siblings.on(node) * nodeWeight + (NODE_SKEW - 1);
            if (!node.zone().isEmpty()) {
                crowd += inZone.applyAsInt(node.zone()) * zoneWeight + (ZONE_SKEW - 1);
            }
            crowds[i] = Math.round(crowd);
        }
        return SpreadScore.leastCrowded(crowds);
    }

    /** Siblings on nodes that the pod may not go to do not count. */
    private static ToIntFunction<String> counted(PodFacts pod, Siblings.Group siblings) {
        if (!pod.demands().chooseNodes()) {
            return siblings::in;
        }
        Map<String, Integer> counts = new HashMap<>();
        siblings.nodes().forEach((node, count) -> {
            if (node.isKnown() && pod.demands().admit(node.facts())) {
                counts.merge(node.zone(), count, Integer::sum);
            }
        });
        return zone -> counts.getOrDefault(zone, 0);
    }
}
