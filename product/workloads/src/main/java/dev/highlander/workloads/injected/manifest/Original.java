package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records in an annotation what {@code inject} has replaced, and puts it back. Later edits of other fields survive.
 *
 * <p>The record is a tree along the changed fields. A leaf is {@code null} for a field that was absent, or a list whose one item is the old value. The
 * items of a list that all have names are addressed by name, as the fields of a mapping are.
 */
final class Original {
    static final String ANNOTATION = "highlander.plexobject.io/original";

    private Original() {}

    static void record(JsonNode before, ManifestObject object) {
        String changes = changes(before, object.tree()).toString();
        object.mapping("/metadata/annotations").put(ANNOTATION, changes);
    }

    static void restore(ManifestObject object) {
        String text = object.texts("/metadata/annotations").getOrDefault(ANNOTATION, "");
        try {
            JsonNode changes = ManifestObject.JSON.readTree(text);
            if (!changes.isObject()) {
                throw unknown(object);
            }
            ObjectNode annotations = object.mapping("/metadata/annotations");
            annotations.remove(ANNOTATION);
            if (annotations.isEmpty()) {
                object.mapping("/metadata").remove("annotations");
            }
            undo(object.tree(), changes);
        } catch (JsonProcessingException _) {
            throw unknown(object);
        }
    }

    private static RuntimeException unknown(ManifestObject object) {
        return object.error("it has no valid annotation " + ANNOTATION
                + ", which version 0.2.0 did not write; pass the manifest as it was before `inject`");
    }

    private static JsonNode changes(JsonNode before, JsonNode after) {
        boolean mappings = before.isObject() && after.isObject();
        boolean added = before.isMissingNode() || before.isNull();
        // What others add to a mapping or list that was new is kept.
        if (!mappings && !(isNamed(before) && isNamed(after)) && !(added && (after.isObject() || isNamed(after)))) {
            return added ? ManifestObject.JSON.nullNode() : ManifestObject.JSON.createArrayNode().add(before);
        }
        ObjectNode changes = ManifestObject.JSON.createObjectNode();
        Stream.concat(names(before), names(after)).distinct().forEach(name -> {
            JsonNode old = child(before, name);
            JsonNode now = child(after, name);
            if (!old.equals(now)) {
                boolean whole = old.isMissingNode() && (after.isArray() || !List
                        .of("metadata", "labels", "annotations", "env", "volumes", "volumeMounts", "initContainers")
                        .contains(name));
                changes.set(name, whole ? ManifestObject.JSON.nullNode() : changes(old, now));
            }
        });
        return changes;
    }

    private static void undo(JsonNode node, JsonNode changes) {
        changes.properties().forEach(change -> {
            String name = change.getKey();
            JsonNode now = child(node, name);
            JsonNode old = change.getValue();
            if (old.isObject()) {
                undo(now, old);
            }
            if (old.isNull() || (old.isObject() && now.isContainerNode() && now.isEmpty())) {
                remove(node, name);
            } else if (old.isArray() && node instanceof ObjectNode mapping && !isNewImage(name, old.path(0), now)) {
                mapping.set(name, old.get(0));
            }
        });
    }

    /** An image that was set after the injection stays. */
    private static boolean isNewImage(String field, JsonNode old, JsonNode now) {
        return field.equals("image") && !now.asText().startsWith(old.asText() + "@");
    }

    private static void remove(JsonNode node, String name) {
        if (node instanceof ObjectNode mapping) {
            mapping.remove(name);
        } else if (node instanceof ArrayNode list) {
            list.removeIf(item -> item.path("name").asText().equals(name));
        }
    }

    private static boolean isNamed(JsonNode node) {
        return node.isArray() && node.valueStream().allMatch(item -> item.path("name").isTextual());
    }

    private static Stream<String> names(JsonNode node) {
        return node.isArray()
                ? node.valueStream().map(item -> item.path("name").asText())
                : node.propertyStream().map(field -> field.getKey());
    }

    private static JsonNode child(JsonNode node, String name) {
        return node.isArray()
                ? node.valueStream().filter(item -> item.path("name").asText().equals(name)).findFirst()
                        .orElse(ManifestObject.JSON.missingNode())
                : node.path(name);
    }
}
