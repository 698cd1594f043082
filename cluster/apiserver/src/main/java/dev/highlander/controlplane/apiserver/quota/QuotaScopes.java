package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates a ResourceQuota's {@code scopes} and {@code scopeSelector}. A scoped quota applies only to pods or claims that match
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
        for (JsonNode scope : spec.path("scopes")) {
            if (!holds(scope.asText(), "Exists", List.of(), pod, object)) {
                return false;
            }
        }
        for (JsonNode scope : selected) {
            List<String> values = new ArrayList<>();
            scope.path("values").forEach(value -> values.add(value.asText()));
            if (!holds(scope.path("scopeName").asText(), scope.path("operator").asText(), values, pod, object)) {
                return false;
            }
        }
        return true;
    }

    private static boolean holds(String scope, String operator, List<String> values, boolean pod, JsonNode object) {
        JsonNode spec = object.path("spec");
        if (scope.equals("VolumeAttributesClass")) {
            return object.path("kind").asText().equals("PersistentVolumeClaim")
                    && selects(operator, values, spec.path("volumeAttributesClassName").asText());
        }
        return pod && switch (scope) {
            case "Terminating" -> spec.hasNonNull("activeDeadlineSeconds");
            case "NotTerminating" -> !spec.hasNonNull("activeDeadlineSeconds");
            case "BestEffort" -> isBestEffort(spec);
            case "NotBestEffort" -> !isBestEffort(spec);
            case "PriorityClass" -> selects(operator, values, spec.path("priorityClassName").asText());
            case "CrossNamespacePodAffinity" -> crossesNamespaces(spec.path("affinity"));
            default -> false;
        };
    }

    private static boolean selects(String operator, List<String> values, String className) {
        return switch (operator) {
            case "In" -> values.contains(className);
            case "NotIn" -> !values.contains(className);
            case "DoesNotExist" -> className.isEmpty();
            default -> !className.isEmpty();
        };
    }

    /** Whether the pod's QoS class is BestEffort. */
    private static boolean isBestEffort(JsonNode spec) {
        List<JsonNode> owners = new ArrayList<>(List.of(spec));
        spec.path("containers").forEach(owners::add);
        spec.path("initContainers").forEach(owners::add);
        for (JsonNode owner : owners) {
            for (String side : List.of("requests", "limits")) {
                if (!PodResources.of(owner, side).only(List.of("cpu", "memory")).positive().isEmpty()) {
                    return false;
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
