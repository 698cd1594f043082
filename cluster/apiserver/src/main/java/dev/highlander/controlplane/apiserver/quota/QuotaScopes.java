package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates a ResourceQuota's {@code scopes} and {@code scopeSelector}. A scoped quota applies only to pods that match
 * all of its scopes.
 */
final class QuotaScopes {
    private QuotaScopes() {}

    /** Whether the quota applies to the object. */
    static boolean match(JsonNode quota, boolean pod, ObjectNode object) {
        JsonNode spec = quota.path("spec");
        JsonNode selected = spec.path("scopeSelector").path("matchExpressions");
        if (spec.path("scopes").isEmpty() && selected.isEmpty()) {
            return true;
        }
        if (!pod) {
            return false;
        }
        for (JsonNode scope : spec.path("scopes")) {
            if (!holds(scope.asText(), "Exists", List.of(), object.path("spec"))) {
                return false;
            }
        }
        for (JsonNode scope : selected) {
            List<String> values = new ArrayList<>();
            scope.path("values").forEach(value -> values.add(value.asText()));
            if (!holds(scope.path("scopeName").asText(), scope.path("operator").asText(), values,
                    object.path("spec"))) {
                return false;
            }
        }
        return true;
    }

    private static boolean holds(String scope, String operator, List<String> values, JsonNode spec) {
        return switch (scope) {
            case "Terminating" -> spec.hasNonNull("activeDeadlineSeconds");
            case "NotTerminating" -> !spec.hasNonNull("activeDeadlineSeconds");
            case "BestEffort" -> isBestEffort(spec);
            case "NotBestEffort" -> !isBestEffort(spec);
            case "PriorityClass" -> {
                String name = spec.path("priorityClassName").asText();
                yield switch (operator) {
                    case "In" -> values.contains(name);
                    case "NotIn" -> !values.contains(name);
                    case "DoesNotExist" -> name.isEmpty();
                    default -> !name.isEmpty();
                };
            }
            case "CrossNamespacePodAffinity" -> crossesNamespaces(spec.path("affinity"));
            default -> false;
        };
    }

    /** Whether the pod's QoS class is BestEffort. */
    private static boolean isBestEffort(JsonNode spec) {
        for (String list : List.of("containers", "initContainers")) {
            for (JsonNode container : spec.path(list)) {
                for (String side : List.of("requests", "limits")) {
                    ResourceList amounts = PodResources.of(container, side).only(List.of("cpu", "memory"));
                    if (!amounts.positive().isEmpty()) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static boolean crossesNamespaces(JsonNode affinity) {
        for (String kind : List.of("podAffinity", "podAntiAffinity")) {
            for (JsonNode term : affinity.path(kind).path("requiredDuringSchedulingIgnoredDuringExecution")) {
                if (namesNamespaces(term)) {
                    return true;
                }
            }
            for (JsonNode term : affinity.path(kind).path("preferredDuringSchedulingIgnoredDuringExecution")) {
                if (namesNamespaces(term.path("podAffinityTerm"))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean namesNamespaces(JsonNode term) {
        return !term.path("namespaces").isEmpty() || term.hasNonNull("namespaceSelector");
    }
}
