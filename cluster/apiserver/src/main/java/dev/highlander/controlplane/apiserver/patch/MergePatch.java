package dev.highlander.controlplane.apiserver.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** JSON Merge Patch (RFC 7386): objects are merged, null deletes a field, and any other value replaces it. */
public final class MergePatch {
    private MergePatch() {}

    /** Returns a patched copy, which shares no nodes with the arguments. */
    public static ObjectNode apply(ObjectNode original, ObjectNode patch) {
        return into(original.deepCopy(), patch);
    }

    /** Patches a document in place, and returns it; the patch is neither changed nor shared with it. */
    public static ObjectNode into(ObjectNode target, ObjectNode patch) {
        merge(target, patch);
        return target;
    }

    private static void merge(ObjectNode target, ObjectNode patch) {
        for (Map.Entry<String, JsonNode> entry : patch.properties()) {
            String name = entry.getKey();
            JsonNode value = entry.getValue();
            if (value.isNull()) {
                target.remove(name);
            } else if (value instanceof ObjectNode changes) {
                merge(objectAt(target, name), changes);
            } else {
                target.set(name, withoutNullFields(value.deepCopy()));
            }
        }
    }

    /** Unlike the RFC, Kubernetes also drops the null fields of objects inside a list. */
    private static JsonNode withoutNullFields(JsonNode value) {
        if (value instanceof ObjectNode object) {
            object.properties().removeIf(field -> field.getValue().isNull());
        }
        value.forEach(MergePatch::withoutNullFields);
        return value;
    }

    private static ObjectNode objectAt(ObjectNode target, String name) {
        @Nullable
        JsonNode present = target.get(name);
        return present instanceof ObjectNode object ? object : target.putObject(name);
    }
}
