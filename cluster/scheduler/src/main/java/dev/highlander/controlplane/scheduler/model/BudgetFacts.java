package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.util.Map;
import java.util.Set;

/**
 * How many pods of a kind may be taken away now.
 *
 * @param name the budget's name; it is about pods of its own namespace
 * @param pods which pods
 * @param allowed how many of them may go
 * @param leaving the names of pods whose going is counted already
 */
public record BudgetFacts(NamespacedName name, LabelQuery pods, int allowed, Set<String> leaving) {
    /** Reads a budget as the API server holds it. */
    public static BudgetFacts of(PodDisruptionBudget budget) {
        PodDisruptionBudgetStatus status = requireNonNullElse(budget.getStatus(), new PodDisruptionBudgetStatus());
        return new BudgetFacts(NamespacedName.of(budget),
                budget.getSpec() == null ? LabelQuery.NOTHING : LabelQuery.of(budget.getSpec().getSelector()),
                requireNonNullElse(status.getDisruptionsAllowed(), 0),
                Set.copyOf(requireNonNullElse(status.getDisruptedPods(), Map.<String, String>of()).keySet()));
    }

    /** Whether taking this pod away would count. */
    public boolean covers(PodFacts pod) {
        return name.namespace().equals(pod.name().namespace()) && pods.matches(pod.labels())
                && !leaving.contains(pod.name().name());
    }
}
