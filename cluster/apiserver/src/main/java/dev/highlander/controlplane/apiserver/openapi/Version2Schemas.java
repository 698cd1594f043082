package dev.highlander.controlplane.apiserver.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import java.util.List;

/**
 * Converts a CRD schema to OpenAPI v2. Constructs that v2 cannot express are dropped, so client-side validation never
 * rejects what the server accepts.
 */
final class Version2Schemas {
    private static final String PRESERVES = "x-kubernetes-preserve-unknown-fields";
    private static final String IDENTITY = "x-kubernetes-group-version-kind";

    private Version2Schemas() {}

    /** Returns a converted copy of a custom resource's definition. */
    static ObjectNode of(JsonNode definition) {
        if (definition.path(PRESERVES).asBoolean()) {
            return Json.object().put("type", "object").set(IDENTITY, definition.path(IDENTITY));
        }
        ObjectNode copy = definition.deepCopy();
        loosen(copy);
        return copy;
    }

    private static void loosen(JsonNode node) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        schema.remove(List.of("allOf", "anyOf", "oneOf", "not"));
        boolean nullable = schema.path("nullable").asBoolean();
        schema.remove("nullable");
        if (nullable || schema.path(PRESERVES).asBoolean()) {
            schema.remove(List.of("items", "properties"));
            if (nullable || List.of("array", "object").contains(schema.path("type").asText())) {
                schema.remove("type");
            }
        }
        if (schema.get("required") instanceof ArrayNode required) {
            required.removeIf(name -> schema.path("properties").path(name.asText()).path("nullable").asBoolean()
                    || schema.path("additionalProperties").path("nullable").asBoolean());
            if (required.isEmpty()) {
                schema.remove("required");
            }
        }
        schema.path("properties").forEach(Version2Schemas::loosen);
        loosen(schema.path("items"));
        loosen(schema.path("additionalProperties"));
    }
}
