package dev.highlander.controlplane.apiserver.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/** Strips nulls and directives from a part of a strategic merge patch that is inserted instead of merged. */
final class Directives {
    private Directives() {}

    /** Returns the plain value. The argument may be modified. */
    static JsonNode without(JsonNode patch) {
        if (patch instanceof ObjectNode object) {
            if (object.path("$patch").asText("").equals("delete")) {
                return object.objectNode();
            }
            object.properties().removeIf(entry -> entry.getValue().isNull() || entry.getKey().startsWith("$patch")
                    || entry.getKey().equals("$retainKeys") || entry.getKey().startsWith("$setElementOrder/")
                    || entry.getKey().startsWith("$deleteFromPrimitiveList/"));
            for (Map.Entry<String, JsonNode> entry : object.properties()) {
                entry.setValue(without(entry.getValue()));
            }
            return object;
        }
        if (patch instanceof ArrayNode array) {
            ArrayNode kept = array.arrayNode();
            for (JsonNode item : array) {
                if (!(item.isObject() && item.has("$patch"))) {
                    kept.add(without(item));
                }
            }
            return kept;
        }
        return patch;
    }
}
