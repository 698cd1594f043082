package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.SpreadConstraint;
import dev.highlander.controlplane.scheduler.model.SpreadDomains;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** How many pods that a spread constraint selects are in each domain. Only nodes with such pods are looked at. */
final class SpreadCounts {
    /** Has no entry for an empty domain. */
    private final Map<String, Integer> counts = new HashMap<>();

    SpreadCounts(SpreadConstraint constraint, SpreadDomains domains, PodFacts pod, Cluster cluster) {
        cluster.groups(pod.name().namespace()).forEach((group, perNode) -> {
            if (!group.terminating() && constraint.pods().matches(group.labels())) {
                perNode.forEach((node, number) -> add(domains, node, number));
            }
        });
    }

    /** How many pods are in the domain. */
    int pods(String domain) {
        return counts.getOrDefault(domain, 0);
    }

    /** The number of pods in the emptiest domain, given how many domains there are. */
    int fewest(int domainCount) {
        return counts.isEmpty() || counts.size() < domainCount ? 0 : Collections.min(counts.values());
    }

    private void add(SpreadDomains domains, NodeState node, int number) {
        String domain = domains.domain(node);
        if (domain != null) {
            counts.merge(domain, number, Integer::sum);
        }
    }
}
