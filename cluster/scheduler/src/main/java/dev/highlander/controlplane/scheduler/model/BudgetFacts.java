package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.util.Map;
import java.util.Set;

/**
 * The scheduler's view of a PodDisruptionBudget.
 *
 * @param name the budget's name; it covers pods of its own namespace
 * @param pods the pod selector
 * @param allowed {@code status.disruptionsAllowed}
 * @param leaving the names in {@code status.disruptedPods}, which are already counted
 */
public record BudgetFacts(NamespacedName name, LabelQuery pods, int allowed, Set<String> leaving) {
    public static BudgetFacts of(PodDisruptionBudget budget) {
        PodDisruptionBudgetStatus status = requireNonNullElse(budget.getStatus(), new PodDisruptionBudgetStatus());
        return new BudgetFacts(NamespacedName.of(budget),
                budget.getSpec() == null ? LabelQuery.NOTHING : LabelQuery.of(budget.getSpec().getSelector()),
                requireNonNullElse(status.getDisruptionsAllowed(), 0),
                Set.copyOf(requireNonNullElse(status.getDisruptedPods(), Map.<String, String>of()).keySet()));
    }

    /** Whether preempting this pod would count against the budget. */
    public boolean covers(PodFacts pod) {
        return name.namespace().equals(pod.name().namespace()) && pods.matches(pod.labels())
                && !leaving.contains(pod.name().name());
    }
}
