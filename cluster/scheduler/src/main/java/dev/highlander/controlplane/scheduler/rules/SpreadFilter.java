package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.SpreadConstraint;
import dev.highlander.controlplane.scheduler.model.SpreadDomains;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Enforces the maxSkew of the pod's DoNotSchedule topology spread constraints. */
final class SpreadFilter implements Filter {
    private static final Refusal SKEWED = Refusal.passing("node(s) didn't match pod topology spread constraints");
    private static final Refusal NO_LABEL = Refusal
            .lasting("node(s) didn't match pod topology spread constraints (missing required label)");

    private record Checked(SpreadConstraint constraint, SpreadCounts places, int emptiest, int self) {}

    @Override
    public @Nullable Test prepare(PodFacts pod, Cluster cluster) {
        List<SpreadConstraint> hard = pod.demands().spread().stream().filter(SpreadConstraint::hard).toList();
        if (hard.isEmpty()) {
            return null;
        }
        List<Checked> checks = hard.stream().map(constraint -> check(constraint, hard, pod, cluster)).toList();
        return node -> {
            for (Checked check : checks) {
                String place = node.place(check.constraint.topologyKey());
                if (place == null) {
                    return NO_LABEL;
                }
                int skew = check.places.pods(place) + check.self - check.emptiest;
                if (skew > check.constraint.maxSkew()) {
                    return SKEWED;
                }
            }
            return null;
        };
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return EnumSet.of(ClusterEvent.NODES, ClusterEvent.PODS);
    }

    @Override
    public boolean heeds(PodFacts pod, PodFacts other, Cluster cluster) {
        return pod.name().namespace().equals(other.name().namespace()) && pod.demands().spread().stream()
                .anyMatch(constraint -> constraint.hard() && constraint.pods().matches(other.labels()));
    }

    private static Checked check(SpreadConstraint constraint, List<SpreadConstraint> hard, PodFacts pod,
            Cluster cluster) {
        SpreadDomains domains = SpreadDomains.of(constraint, hard, pod.demands());
        SpreadCounts places = new SpreadCounts(constraint, domains, pod, cluster);
        int domainCount = cluster.domainCount(domains);
        int emptiest = domainCount < constraint.minDomains() ? 0 : places.fewest(domainCount);
        return new Checked(constraint, places, emptiest, constraint.pods().matches(pod.labels()) ? 1 : 0);
    }
}
