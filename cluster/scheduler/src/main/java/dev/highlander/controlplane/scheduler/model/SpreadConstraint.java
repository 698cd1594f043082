package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.Map;

/**
 * A parsed topology spread constraint.
 *
 * @param maxSkew how many more pods a domain may have than the emptiest one, at least 1
 * @param topologyKey the node label that defines the domains
 * @param hard true for DoNotSchedule, false for ScheduleAnyway
 * @param pods selects the pods to count, in the pod's own namespace
 * @param minDomains with fewer domains than this, the minimum count is zero; 1 by default
 * @param honorAffinity whether {@code nodeAffinityPolicy} is Honor
 * @param honorTaints whether {@code nodeTaintsPolicy} is Honor
 */
public record SpreadConstraint(int maxSkew, String topologyKey, boolean hard, LabelQuery pods, int minDomains,
        boolean honorAffinity,
        boolean honorTaints) {
    static SpreadConstraint of(TopologySpreadConstraint constraint, Map<String, String> labels) {
        return new SpreadConstraint(requireNonNullElse(constraint.getMaxSkew(), 1),
                requireNonNullElse(constraint.getTopologyKey(), ""),
                !"ScheduleAnyway".equals(constraint.getWhenUnsatisfiable()),
                LabelQuery.of(constraint.getLabelSelector()).with(constraint.getMatchLabelKeys(), labels, true),
                requireNonNullElse(constraint.getMinDomains(), 1), !"Ignore".equals(constraint.getNodeAffinityPolicy()),
                "Honor".equals(constraint.getNodeTaintsPolicy()));
    }
}
