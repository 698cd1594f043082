package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.SpreadConstraint;
import dev.highlander.controlplane.scheduler.model.SpreadDomains;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Scores nodes by the pod's ScheduleAnyway topology spread constraints, preferring domains with few matching pods. A
 * constraint is weighted by the logarithm of its number of domains, because more domains each hold fewer pods.
 */
final class SpreadScore implements Score {
    private record Weighed(SpreadConstraint constraint, SpreadCounts places, Set<String> domains, double weight) {}

    @Override
    public int weight() {
        return 2;
    }

    @Override
    public long @Nullable [] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes) {
        List<SpreadConstraint> soft = pod.demands().spread().stream().filter(constraint -> !constraint.hard()).toList();
        if (soft.isEmpty()) {
            return null;
        }
        List<Weighed> weighed = new ArrayList<>();
        for (SpreadConstraint constraint : soft) {
            SpreadDomains domains = SpreadDomains.of(constraint, soft, pod.demands());
            Set<String> names = domains.among(nodes);
            weighed.add(new Weighed(constraint, new SpreadCounts(constraint, domains, pod, cluster), names,
                    Math.log(names.size() + 2)));
        }
        long[] crowds = new long[nodes.size()];
        for (int i = 0; i < crowds.length; i++) {
            crowds[i] = crowd(weighed, nodes.get(i));
        }
        return leastCrowded(crowds);
    }

    /**
     * Converts weighted pod counts to scores in place. The lowest count scores best; a negative one (no domain) scores
     * 0.
     */
    static long[] leastCrowded(long[] crowds) {
        long most = 0;
        long fewest = Long.MAX_VALUE;
        for (long crowd : crowds) {
            if (crowd >= 0) {
                most = Math.max(most, crowd);
                fewest = Math.min(fewest, crowd);
            }
        }
        for (int i = 0; i < crowds.length; i++) {
            crowds[i] = crowds[i] < 0 ? 0 : most == 0 ? BEST : BEST * (most + fewest - crowds[i]) / most;
        }
        return crowds;
    }

    /** Returns the node's weighted pod count, or -1 if it lacks a topology label. */
    private static long crowd(List<Weighed> weighed, NodeState node) {
        double crowd = 0;
        for (Weighed one : weighed) {
            String place = node.place(one.constraint.topologyKey());
            if (place == null) {
                return -1;
            }
            if (one.domains.contains(place)) {
                crowd += one.places.pods(place) * one.weight + (one.constraint.maxSkew() - 1);
            }
        }
        return Math.round(crowd);
    }
}
