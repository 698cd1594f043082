package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates status updates of built-in kinds. */
final class StatusRules {
    private static final FieldPath STATUS = FieldPath.of("status");

    private StatusRules() {}

    static void check(ObjectNode updated, ObjectNode old, Problems problems) {
        switch (Tree.text(updated, "kind")) {
            case "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "ReplicationController" ->
                counts(updated, old, problems);
            case "Job", "HorizontalPodAutoscaler" -> notNegative(updated, problems);
            case "PodDisruptionBudget" -> budget(updated, problems);
            case "ResourceClaim" -> StoredOnlyRules.resourceClaimStatus(updated, problems);
            case "ValidatingAdmissionPolicy" -> conditions(updated, problems);
            case "FlowSchema", "PriorityLevelConfiguration" -> {
                conditionTypes(updated, problems);
                Check.each(updated.path("status"), "conditions", STATUS,
                        (condition, path) -> Check.required(condition, "type", path, problems));
            }
            case "APIService" -> Check.each(updated.path("status"), "conditions", STATUS,
                    (condition, path) -> Check.oneOf(condition, "status", path, problems,
                            List.of("False", "True", "Unknown")));
            case "Service", "Ingress" -> loadBalancer(updated, problems);
            case "Node" -> node(updated, problems);
            case "ResourceQuota", "PersistentVolumeClaim" -> amounts(updated, problems);
            default -> {
                // Other kinds have no status validation.
            }
        }
    }

    /**
     * Checks that replica counts are non-negative and consistent, and that {@code collisionCount} does not decrease.
     */
    static void counts(ObjectNode updated, ObjectNode old, Problems problems) {
        ObjectNode status = Tree.view(updated, "status");
        status.fieldNames().forEachRemaining(field -> Check.notNegative(status, field, STATUS, problems));
        for (String part : List.of("fullyLabeledReplicas", "updatedReplicas", "currentReplicas", "readyReplicas",
                "availableReplicas")) {
            notAbove(status, part, "replicas", problems);
        }
        notAbove(status, "availableReplicas", "readyReplicas", problems);
        JsonNode collisions = old.path("status").path("collisionCount");
        Check.invalidIf(collisions.isNumber() && status.path("collisionCount").asLong(-1) < collisions.asLong(), status,
                "collisionCount", STATUS, problems, "cannot be decremented");
    }

    private static void notAbove(ObjectNode status, String part, String whole, Problems problems) {
        Check.invalidIf(status.has(part) && Tree.number(status, part) > Tree.number(status, whole), status, part,
                STATUS, problems,
                "cannot be greater than status." + whole);
    }

    /** Validates a PodDisruptionBudget's counts and conditions. */
    static void budget(ObjectNode updated, Problems problems) {
        notNegative(updated, problems);
        conditions(updated, problems);
    }

    static void notNegative(ObjectNode updated, Problems problems) {
        ObjectNode status = Tree.view(updated, "status");
        status.fieldNames().forEachRemaining(field -> {
            if (!field.equals("observedGeneration") && !field.equals("currentCPUUtilizationPercentage")) {
                Check.notNegative(status, field, STATUS, problems);
            }
        });
    }

    /** Validates conditions of the type {@code meta/v1 Condition}. */
    static void conditions(ObjectNode updated, Problems problems) {
        conditionTypes(updated, problems);
        Check.each(updated.path("status"), "conditions", STATUS, (condition, path) -> {
            Check.format(Tree.text(condition, "type"), path.field("type"), problems, NameFormats::qualifiedName);
            Check.oneOfIfGiven(condition, "status", path, problems, List.of("False", "True", "Unknown"));
            Check.notNegative(condition, "observedGeneration", path, problems);
            Check.required(condition, "lastTransitionTime", path, problems);
            if (Check.required(condition, "reason", path, problems)
                    && Check.atMostBytes(condition, "reason", 1024, path, problems)) {
                Check.invalidIf(!Tree.text(condition, "reason").matches("[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?"),
                        condition,
                        "reason", path, problems,
                        "must start with a letter, and consist of letters, digits, '_', ',' or ':'");
            }
        });
    }

    /** Rejects duplicate condition types. */
    static void conditionTypes(ObjectNode updated, Problems problems) {
        Set<String> types = new HashSet<>();
        Check.each(updated.path("status"), "conditions", STATUS, (condition, path) -> {
            if (!types.add(Tree.text(condition, "type"))) {
                problems.duplicate(path.field("type"), condition.path("type"));
            }
        });
    }

    static void pod(ObjectNode status, ObjectNode before, Problems problems) {
        Check.each(status, "conditions", STATUS, (condition, path) -> Check.format(Tree.text(condition, "type"),
                path.field("Type"), problems, NameFormats::qualifiedName));
        for (String list : List.of("podIPs", "hostIPs")) {
            Check.each(status, list, STATUS,
                    (address, path) -> IpRules.address(Tree.text(address, "ip"), path, problems));
            IpRules.onePerFamily(Tree.list(status, list).findValuesAsText("ip"), status.path(list), STATUS.field(list),
                    problems);
        }
        JsonNode first = status.path("hostIPs").path(0);
        Check.invalidIf(first.isObject() && !Tree.text(first, "ip").equals(Tree.text(status, "hostIP")), first, "ip",
                STATUS.field("hostIPs").index(0), problems, "must be equal to `hostIP`");
        Check.notNegative(status, "observedGeneration", STATUS, problems);
        Check.each(status, "conditions", STATUS,
                (condition, path) -> Check.notNegative(condition, "observedGeneration", path, problems));
        Check.unchanged(status, before, "qosClass", STATUS, problems);
    }

    static void loadBalancer(ObjectNode updated, Problems problems) {
        boolean service = updated.path("kind").asText().equals("Service");
        JsonNode balancer = updated.path("status").path("loadBalancer");
        FieldPath at = STATUS.field("loadBalancer");
        if (service && !updated.at("/spec/type").asText().equals("LoadBalancer")) {
            Check.absent(balancer, "ingress", at, problems, "may only be used when `spec.type` is 'LoadBalancer'");
            return;
        }
        Check.each(balancer, "ingress", at, (ingress, path) -> {
            if (ingress.has("ip")) {
                IpRules.address(Tree.text(ingress, "ip"), path.field("ip"), problems);
                Check.oneOfIfGiven(ingress, "ipMode", path, problems, List.of("Proxy", "VIP"));
            } else {
                Check.absent(ingress, "ipMode", path, problems, "may not be specified when `ip` is not set");
            }
            Check.formatIfGiven(ingress, "hostname", path, problems, NameFormats::dnsSubdomain);
            Check.invalidIf(IpRules.isAddress(Tree.text(ingress, "hostname")), ingress, "hostname", path, problems,
                    "must be a DNS name, not an IP address");
        });
    }

    static void node(ObjectNode updated, Problems problems) {
        CoreRules.node(updated, problems);
        Set<JsonNode> addresses = new HashSet<>();
        Check.each(updated.path("status"), "addresses", STATUS, (address, path) -> {
            if (!addresses.add(address)) {
                problems.duplicate(path, address);
            }
        });
    }

    /** Validates the quantities in a ResourceQuota's or PersistentVolumeClaim's status. */
    static void amounts(ObjectNode updated, Problems problems) {
        updated.at("/status/allocatedResourceStatuses").fieldNames().forEachRemaining(name -> {
            FieldPath path = STATUS.field("allocatedResourceStatuses");
            if (Check.format(name, path, problems, NameFormats::qualifiedName) && !name.contains("/")
                    && !name.equals("storage")) {
                problems.notSupported(path, TextNode.valueOf(name), List.of("storage"));
            }
        });
        for (String list : List.of("hard", "used", "capacity", "allocatedResources")) {
            Tree.view(updated.path("status"), list).forEachEntry((name, amount) -> {
                if (!list.equals("capacity")) {
                    ResourceRules.resourceName(name, STATUS.field(list).key(name), problems);
                }
                ResourceRules.amount(name, amount, STATUS.field(list).key(name), problems);
            });
        }
    }
}
