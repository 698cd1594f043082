package dev.highlander.workloads.guard.placement;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** What a pod takes of a resource, named as in a ResourceQuota. */
public final class PodUsage {
    private PodUsage() {}

    /** As Kubernetes counts it: containers and sidecars together, or an init container with the sidecars before it, if that is more. */
    public static BigDecimal of(Pod pod, String resource) {
        if (resource.equals("pods") || resource.equals("count/pods")) {
            return BigDecimal.ONE;
        }
        BigDecimal sum = BigDecimal.ZERO;
        BigDecimal peak = amount(pod.getSpec().getResources(), resource);
        for (Container init : pod.getSpec().getInitContainers()) {
            BigDecimal together = sum.add(amount(init.getResources(), resource));
            peak = peak.max(together);
            sum = "Always".equals(init.getRestartPolicy()) ? together : sum;
        }
        return pod.getSpec().getContainers().stream().map(container -> amount(container.getResources(), resource))
                .reduce(sum, BigDecimal::add).max(peak);
    }

    private static BigDecimal amount(@Nullable ResourceRequirements resources, String resource) {
        Quantity quantity = resources == null
                ? null
                : (resource.startsWith("limits.") ? resources.getLimits() : resources.getRequests())
                        .get(resource.replaceFirst("^(limits|requests)\\.", ""));
        return quantity == null ? BigDecimal.ZERO : quantity.getNumericalAmount();
    }
}
