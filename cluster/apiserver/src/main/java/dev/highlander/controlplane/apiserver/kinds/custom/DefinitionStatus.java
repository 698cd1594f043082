package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Computes a CRD's {@code acceptedNames} and its conditions NamesAccepted, Established and Terminating. */
public final class DefinitionStatus {
    /** The finalizer that keeps a CRD until its custom resources are deleted. */
    public static final String CLEANUP = "customresourcecleanup.apiextensions.k8s.io";

    private static final String NAMES_ACCEPTED = "NamesAccepted";
    private static final String ESTABLISHED = "Established";

    private DefinitionStatus() {}

    /**
     * Accepts the CRD's names unless another CRD in the group uses them, and establishes the CRD once all are accepted.
     *
     * @param definition the CRD, which is not modified
     * @param others the other CRDs, or their {@link #head} summaries
     * @param now the transition time for conditions, in RFC 3339 with whole seconds
     * @return a copy with the new status, equal to the argument if nothing changes
     */
    public static ObjectNode accept(ObjectNode definition, Collection<ObjectNode> others, String now) {
        ObjectNode result = definition.deepCopy();
        ObjectNode status = result.withObject("/status");
        ObjectNode names = (ObjectNode) definition.path("spec").path("names");
        Taken taken = new Taken();
        for (ObjectNode other : others) {
            boolean sameGroup = other.path("spec").path("group").equals(definition.path("spec").path("group"));
            boolean same = other.path("metadata").path("name").equals(definition.path("metadata").path("name"));
            if (sameGroup && !same) {
                taken.add(other.path("status").path("acceptedNames"));
            }
        }
        ObjectNode accepted = acceptedNames(status);
        Conflict conflict = null;
        for (String field : List.of("plural", "singular", "shortNames", "kind", "listKind", "categories")) {
            Conflict found = taken.conflict(field, names.path(field));
            if (found != null) {
                conflict = found;
            } else if (names.has(field)) {
                accepted.set(field, names.path(field).deepCopy());
            } else {
                accepted.remove(field);
            }
        }
        if (conflict != null) {
            condition(status, NAMES_ACCEPTED, "False", conflict.reason(), conflict.message(), now);
            if (!isTrue(status, ESTABLISHED)) {
                condition(status, ESTABLISHED, "False", "NotAccepted", "not all names are accepted", now);
            }
        } else {
            condition(status, NAMES_ACCEPTED, "True", "NoConflicts", "no conflicts found", now);
            if (!isTrue(status, ESTABLISHED)) {
                condition(status, ESTABLISHED, "True", "InitialNamesAccepted", "the initial names have been accepted",
                        now);
            }
        }
        return result;
    }

    /** Reduces a CRD to the fields that {@link #accept} compares: its name, group and accepted names. */
    public static ObjectNode head(ObjectNode definition) {
        ObjectNode head = definition.objectNode();
        head.putObject("metadata").set("name", definition.at("/metadata/name"));
        head.putObject("spec").set("group", definition.at("/spec/group"));
        head.putObject("status").set("acceptedNames", definition.at("/status/acceptedNames").deepCopy());
        return head;
    }

    private static ObjectNode acceptedNames(ObjectNode status) {
        return status.get("acceptedNames") instanceof ObjectNode names ? names : status.putObject("acceptedNames");
    }

    /** Adds the cleanup finalizer and the Terminating condition in place, with the deletionTimestamp as its time. */
    static void terminating(ObjectNode definition) {
        ObjectNode metadata = definition.withObject("/metadata");
        ArrayNode finalizers = metadata.get("finalizers") instanceof ArrayNode list
                ? list
                : metadata.putArray("finalizers");
        if (finalizers.valueStream().noneMatch(name -> name.asText().equals(CLEANUP))) {
            finalizers.add(CLEANUP);
        }
        condition(definition.withObject("/status"), "Terminating", "True", "InstanceDeletionPending",
                "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
                metadata.path("deletionTimestamp").asText(""));
    }

    private static boolean isTrue(ObjectNode status, String type) {
        JsonNode condition = find(status, type);
        return condition != null && condition.path("status").asText().equals("True");
    }

    private static @Nullable ObjectNode find(ObjectNode status, String type) {
        for (JsonNode condition : status.path("conditions")) {
            if (condition instanceof ObjectNode found && found.path("type").asText().equals(type)) {
                return found;
            }
        }
        return null;
    }

    /** Sets a condition. Its {@code lastTransitionTime} changes only with its status. */
    private static void condition(ObjectNode status, String type, String value, String reason, String message,
            String now) {
        ObjectNode condition = find(status, type);
        if (condition == null) {
            ArrayNode list = status.get("conditions") instanceof ArrayNode known
                    ? known
                    : status.putArray("conditions");
            condition = list.addObject().put("type", type);
        }
        if (!condition.path("status").asText().equals(value)) {
            condition.put("status", value);
            condition.put("lastTransitionTime", now);
        }
        condition.put("reason", reason);
        condition.put("message", message);
    }

    private record Conflict(String reason, String message) {}

    /** The names that other CRDs use. Resource names and kind names do not conflict with each other. */
    private static final class Taken {
        private final Set<String> resources = new HashSet<>();
        private final Set<String> kinds = new HashSet<>();

        void add(JsonNode names) {
            List.of("plural", "singular").forEach(field -> resources.add(names.path(field).asText("")));
            names.path("shortNames").forEach(name -> resources.add(name.asText()));
            List.of("kind", "listKind").forEach(field -> kinds.add(names.path(field).asText("")));
            resources.remove("");
            kinds.remove("");
        }

        @Nullable
        Conflict conflict(String field, JsonNode value) {
            return switch (field) {
                case "plural" -> conflict(resources, value, "PluralConflict");
                case "singular" -> conflict(resources, value, "SingularConflict");
                case "kind" -> conflict(kinds, value, "KindConflict");
                case "listKind" -> conflict(kinds, value, "ListKindConflict");
                case "shortNames" -> {
                    List<String> used = new ArrayList<>();
                    value.forEach(name -> {
                        if (resources.contains(name.asText())) {
                            used.add("\"" + name.asText() + "\" is already in use");
                        }
                    });
                    yield used.isEmpty() ? null : new Conflict("ShortNamesConflict", String.join(", ", used));
                }
                default -> null;
            };
        }

        private static @Nullable Conflict conflict(Set<String> taken, JsonNode value, String reason) {
            return taken.contains(value.asText("")) ? new Conflict(reason, value + " is already in use") : null;
        }
    }
}
