package dev.highlander.app.doctor;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.objects.MarkedObject;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the PodDisruptionBudgets that block every eviction of a process or a run. For any limit but an integer {@code minAvailable}, Kubernetes asks a pod's owner
 * for its scale, which theirs lack.
 *
 * @param namespace the one to check if the account may not list all
 */
record BudgetCheck(KubernetesClient client, String namespace) {
    /** Empty also for an account that may not list budgets, such as a controller's. */
    List<Finding> findings() {
        var budgets = client.policy().v1().podDisruptionBudget();
        return ApiErrors.ifAllowed(() -> check(budgets.inAnyNamespace().list().getItems()))
                .or(() -> ApiErrors.ifAllowed(() -> check(budgets.inNamespace(namespace).list().getItems())))
                .orElse(List.of());
    }

    private List<Finding> check(List<PodDisruptionBudget> budgets) {
        List<Finding> findings = new ArrayList<>();
        for (PodDisruptionBudget budget : budgets) {
            PodDisruptionBudgetSpec spec = budget.getSpec();
            if (spec == null || spec.getSelector() == null || !needsScale(spec)) {
                continue;
            }
            String budgetNamespace = budget.getMetadata().getNamespace();
            List<Pod> pods = LivePods.matching(client.pods().inNamespace(budgetNamespace)
                    .withLabelSelector(spec.getSelector()), BudgetCheck::lacksScale);
            if (!pods.isEmpty()) {
                findings.add(Finding.warn(
                        "PodDisruptionBudget " + budgetNamespace + "/" + budget.getMetadata().getName()
                                + " blocks every drain of pod " + pods.getFirst().getMetadata().getName()
                                + ": maxUnavailable and percentages do not work for a process or a cron job",
                        "delete the budget, or give it an integer minAvailable: 0 allows the eviction of a single pod"));
            }
        }
        return findings;
    }

    private static boolean needsScale(PodDisruptionBudgetSpec spec) {
        return spec.getMaxUnavailable() != null
                || (spec.getMinAvailable() != null && spec.getMinAvailable().getIntVal() == null);
    }

    private static boolean lacksScale(Pod pod) {
        return new MarkedObject(pod).workload()
                .filter(key -> key.kind() == WorkloadKind.PROCESS || key.kind() == WorkloadKind.CRON_JOB).isPresent();
    }
}
