package dev.highlander.controlplane.controllers.quota;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaSpec;
import io.fabric8.kubernetes.api.model.ScopedResourceSelectorRequirement;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches pods and claims against a ResourceQuota's scopes. A scoped quota applies to nothing else. Pure.
 *
 * @param all the requirements, all of which must hold
 */
record Scopes(List<ScopedResourceSelectorRequirement> all) {
    /** The scopes of a quota, which may have none. */
    static Scopes of(ResourceQuotaSpec spec) {
        List<ScopedResourceSelectorRequirement> all = new ArrayList<>();
        requireNonNullElse(spec.getScopes(), List.<String>of())
                .forEach(scope -> all.add(new ScopedResourceSelectorRequirement("Exists", scope, List.of())));
        if (spec.getScopeSelector() != null) {
            all.addAll(spec.getScopeSelector().getMatchExpressions());
        }
        return new Scopes(all);
    }

    /** Whether the quota is unscoped, and so applies to all objects in its namespace. */
    boolean none() {
        return all.isEmpty();
    }

    /** Whether the quota applies to the pod. */
    boolean match(Pod pod) {
        return all.stream().allMatch(scope -> holds(scope, pod.getSpec()));
    }

    boolean match(PersistentVolumeClaim claim) {
        return all.stream().allMatch(scope -> scope.getScopeName().equals("VolumeAttributesClass")
                && selects(scope, claim.getSpec().getVolumeAttributesClassName()));
    }

    private static boolean selects(ScopedResourceSelectorRequirement scope, @Nullable String className) {
        String name = requireNonNullElse(className, "");
        return switch (scope.getOperator()) {
            case "In" -> scope.getValues().contains(name);
            case "NotIn" -> !scope.getValues().contains(name);
            case "DoesNotExist" -> name.isEmpty();
            default -> !name.isEmpty();
        };
    }

    private static boolean holds(ScopedResourceSelectorRequirement scope, PodSpec spec) {
        return switch (scope.getScopeName()) {
            case "Terminating" -> spec.getActiveDeadlineSeconds() != null;
            case "NotTerminating" -> spec.getActiveDeadlineSeconds() == null;
            case "BestEffort" -> isBestEffort(spec);
            case "NotBestEffort" -> !isBestEffort(spec);
            case "PriorityClass" -> selects(scope, spec.getPriorityClassName());
            case "CrossNamespacePodAffinity" -> spec.getAffinity() != null && crossesNamespaces(spec.getAffinity());
            default -> false;
        };
    }

    private static boolean isBestEffort(PodSpec spec) {
        if (spec.getResources() != null
                && (asks(spec.getResources().getRequests()) || asks(spec.getResources().getLimits()))) {
            return false;
        }
        return Stream.of(spec.getContainers(), requireNonNullElse(spec.getInitContainers(), List.<Container>of()))
                .flatMap(List::stream).map(Container::getResources).noneMatch(resources -> resources != null
                        && (asks(resources.getRequests()) || asks(resources.getLimits())));
    }

    private static boolean asks(@Nullable Map<String, Quantity> amounts) {
        return amounts != null && Stream.of("cpu", "memory").map(amounts::get)
                .anyMatch(amount -> amount != null && amount.getNumericalAmount().signum() > 0);
    }

    private static boolean crossesNamespaces(Affinity affinity) {
        List<PodAffinityTerm> terms = new ArrayList<>();
        List<WeightedPodAffinityTerm> preferred = new ArrayList<>();
        if (affinity.getPodAffinity() != null) {
            terms.addAll(affinity.getPodAffinity().getRequiredDuringSchedulingIgnoredDuringExecution());
            preferred.addAll(affinity.getPodAffinity().getPreferredDuringSchedulingIgnoredDuringExecution());
        }
        if (affinity.getPodAntiAffinity() != null) {
            terms.addAll(affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution());
            preferred.addAll(affinity.getPodAntiAffinity().getPreferredDuringSchedulingIgnoredDuringExecution());
        }
        preferred.forEach(term -> terms.add(term.getPodAffinityTerm()));
        return terms.stream().anyMatch(term -> !requireNonNullElse(term.getNamespaces(), List.of()).isEmpty()
                || term.getNamespaceSelector() != null);
    }
}
