package dev.highlander.workloads.injected.rollout;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.guard.pod.GuardedPod;
import java.util.List;
import java.util.Optional;

/**
 * Gives the probes and hooks that {@code kubectl rollout undo} has put back to the tool that applies the object. An apply removes only what that tool
 * has set, so it would add the guard's {@code exec} beside an {@code httpGet}, which the API server rejects. Pure.
 *
 * <p>Server-side apply goes by {@code managedFields}, and client-side apply by an annotation. Helm 3 goes by its release, which is out of reach.
 */
final class ProbeOwnership {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
    private static final List<String> LISTS = List.of("initContainers", "containers");
    private static final List<String> FIELDS = List.of("startupProbe", "readinessProbe", "livenessProbe", "lifecycle");
    private static final String POD = "/spec/template/spec";
    private static final String OWNED_POD = "/fieldsV1/f:spec/f:template/f:spec";

    private ProbeOwnership() {}

    /** The merge patch for an object whose template has lost its guard; empty if none is needed. It changes only metadata. */
    static Optional<ObjectNode> repair(JsonNode object) {
        ObjectNode patch = JSON.createObjectNode();
        managedFields(object).ifPresent(entries -> patch.withObject("/metadata").set("managedFields", entries));
        lastApplied(object).ifPresent(text -> patch.withObject("/metadata/annotations").put(LAST_APPLIED, text));
        return Optional.of(patch).filter(found -> !found.isEmpty());
    }

    /** The tool is the one that applied the selector, which no undo changes. */
    private static Optional<JsonNode> managedFields(JsonNode object) {
        JsonNode given = object.at("/metadata/managedFields");
        JsonNode entries = given.deepCopy();
        entries.valueStream().filter(entry -> isApply(entry) && entry.at("/fieldsV1/f:spec").has("f:selector"))
                .reduce((_, later) -> later).ifPresent(tool -> entries.valueStream().filter(entry -> !isApply(entry))
                        .forEach(entry -> moveProbes(entry, tool)));
        return Optional.of(entries).filter(changed -> !changed.equals(given));
    }

    private static boolean isApply(JsonNode entry) {
        return entry.path("operation").asText().equals("Apply");
    }

    private static void moveProbes(JsonNode from, JsonNode to) {
        for (String list : LISTS) {
            String containers = OWNED_POD + "/f:" + list;
            from.at(containers).propertyStream().toList().forEach(container -> {
                ObjectNode owned = (ObjectNode) container.getValue();
                for (String field : FIELDS) {
                    Optional.ofNullable(owned.remove("f:" + field)).ifPresent(moved -> addAll(to.withObject(containers)
                            .withObjectProperty(container.getKey()).withObjectProperty("f:" + field), moved));
                }
                // An empty set would stand for the container itself.
                if (owned.isEmpty()) {
                    from.withObject(containers).remove(container.getKey());
                }
            });
        }
    }

    private static void addAll(ObjectNode set, JsonNode members) {
        members.properties().forEach(member -> addAll(set.withObjectProperty(member.getKey()), member.getValue()));
    }

    private static Optional<String> lastApplied(JsonNode object) {
        JsonNode given;
        try {
            given = JSON.readTree(object.at("/metadata/annotations").path(LAST_APPLIED).asText());
        } catch (JsonProcessingException _) {
            return Optional.empty(); // kubectl cannot apply over it either, and says so
        }
        if (named(given.at(POD + "/initContainers"), GuardedPod.AGENT).isEmpty()) {
            return Optional.empty();
        }
        JsonNode applied = given.deepCopy();
        for (String list : LISTS) {
            for (JsonNode live : object.at(POD).path(list)) {
                named(applied.at(POD).path(list), live.path("name").asText()).ifPresent(container -> FIELDS.stream()
                        .filter(live::has).forEach(field -> container.set(field, live.get(field))));
            }
        }
        return Optional.of(applied).filter(changed -> !changed.equals(given)).map(JsonNode::toString);
    }

    private static Optional<ObjectNode> named(JsonNode containers, String name) {
        return containers.valueStream().filter(container -> container.path("name").asText().equals(name))
                .map(ObjectNode.class::cast).findFirst();
    }
}
