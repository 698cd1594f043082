package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps stored pod templates comparable with those of Highlander 0.7.0, which may have written them or may share the store. A template
 * that seems to have changed replaces pods, or is rejected as immutable.
 */
final class StoredTemplates {
    private static final String HOST_PROGRAMS_LABEL = "highlander.plexobject.io/host-programs";
    private static final String PODS = "pods";
    private static final String TIMESTAMP = "creationTimestamp";
    private static final String NULL_TIMESTAMP = "\"" + TIMESTAMP + "\":null";
    private static final JsonPointer USUAL = JsonPointer.compile("/spec/template");
    /** Where the objects of a collection have their pod template. A pod is its own. */
    private static final Map<String, JsonPointer> TEMPLATES = Map.of(PODS, JsonPointer.empty(), "podtemplates",
            JsonPointer.compile("/template"),
            "replicationcontrollers", USUAL, "deployments.apps", USUAL, "replicasets.apps", USUAL, "statefulsets.apps",
            USUAL,
            "daemonsets.apps", USUAL, "jobs.batch", USUAL, "cronjobs.batch",
            JsonPointer.compile("/spec/jobTemplate/spec/template"));

    private StoredTemplates() {}

    /** Returns the stored form, in which each template has {@code creationTimestamp: null}. The argument is not changed. */
    static ObjectNode withNullTimestamps(ObjectNode object, Kind kind) {
        if (templateMetadata(object, kind).isEmpty()) {
            return object;
        }
        ObjectNode stored = object.deepCopy();
        templateMetadata(stored, kind).forEach(metadata -> metadata.putIfAbsent(TIMESTAMP, metadata.nullNode()));
        return stored;
    }

    /**
     * Returns the served form of stored JSON, or of its tail. Every read needs this, so it does not parse. Users' text cannot match,
     * because a quote within a JSON string follows a backslash.
     */
    static byte[] withoutNullTimestamps(byte[] json, Kind kind) {
        if (!TEMPLATES.containsKey(kind.storage().collection())) {
            return json;
        }
        // With this charset, a character has the index of its byte.
        String text = new String(json, StandardCharsets.ISO_8859_1);
        int start = text.indexOf(NULL_TIMESTAMP);
        if (start < 0) {
            return json;
        }
        ByteArrayOutputStream served = new ByteArrayOutputStream(json.length);
        int position = 0;
        while (start >= 0) {
            int end = start + NULL_TIMESTAMP.length();
            // One adjacent comma goes with the field.
            if (json[start - 1] == ',') {
                served.write(json, position, start - 1 - position);
                position = end;
            } else if (json[start - 1] == '{') {
                served.write(json, position, start - position);
                position = json[end] == ',' ? end + 1 : end;
            }
            start = text.indexOf(NULL_TIMESTAMP, end);
        }
        served.write(json, position, json.length - position);
        return served.toByteArray();
    }

    private static List<ObjectNode> templateMetadata(ObjectNode object, Kind kind) {
        JsonPointer pointer = TEMPLATES.get(kind.storage().collection());
        if (pointer == null) {
            return List.of();
        }
        List<ObjectNode> found = new ArrayList<>();
        Consumer<JsonNode> add = template -> {
            if (template.get("metadata") instanceof ObjectNode metadata) {
                found.add(metadata);
            }
        };
        if (!kind.storage().collection().equals(PODS)) {
            add.accept(object.at(pointer));
            add.accept(object.path("spec").path("jobTemplate"));
            object.path("spec").path("volumeClaimTemplates").forEach(add);
        }
        for (JsonNode volume : object.at(pointer).path("spec").path("volumes")) {
            add.accept(volume.path("ephemeral").path("volumeClaimTemplate"));
        }
        return Collections.unmodifiableList(found);
    }

    /**
     * Keeps the old pod spec if an update only adds fields that 0.7.0 dropped and that no node implements. Otherwise an unchanged
     * manifest with such a field would replace its pods after an upgrade.
     */
    static void ignoreIneffectiveChange(ObjectNode updated, ObjectNode old, Kind kind, List<String> warnings) {
        JsonPointer pointer = TEMPLATES.get(kind.storage().collection());
        if (pointer == null || !(updated.at(pointer) instanceof ObjectNode template)) {
            return;
        }
        JsonNode before = old.at(pointer).path("spec");
        // A host program does have a stop signal.
        if (template.path("spec").equals(before) || before.path("nodeSelector").has(HOST_PROGRAMS_LABEL)) {
            return;
        }
        JsonNode spec = template.path("spec").deepCopy();
        Set<String> removed = new TreeSet<>();
        remove(spec, "hostnameOverride", removed);
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : spec.path(list)) {
                remove(container, "restartPolicyRules", removed);
                remove(container.path("lifecycle"), "stopSignal", removed);
            }
        }
        if (spec.equals(before)) {
            template.set("spec", spec);
            removed.forEach(field -> warnings.add(
                    field + " has no effect in this cluster, and is stored only with another change of the pod spec"));
        }
    }

    private static void remove(JsonNode parent, String field, Set<String> removed) {
        if (parent instanceof ObjectNode object && object.remove(field) != null) {
            removed.add(field);
        }
    }
}
