package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that server-side apply can track a configuration: all fields are declared, and list items have unique keys.
 */
public final class AppliedConfiguration {
    private AppliedConfiguration() {}

    /**
     * Rejects a configuration whose field ownership cannot be tracked.
     *
     * @param configuration the decoded configuration
     * @param schema the kind's schema
     * @param unknownFields the paths of unknown fields found in decoding, for example {@code spec.nonsense}
     * @throws StatusException 400 with all errors
     */
    public static void check(ObjectNode configuration, Schema schema, List<String> unknownFields) {
        List<String> faults = new ArrayList<>();
        unknownFields.forEach(field -> faults.add("." + field + ": field not declared in schema"));
        faults.addAll(TypeCheck.ofConfiguration(configuration, schema));
        if (!faults.isEmpty()) {
            throw refusal("failed to create typed patch object", configuration, faults);
        }
    }

    /** Rejects an apply to a stored custom resource that no longer matches the types of its changed schema. */
    static void checkLive(ObjectNode live, Schema schema) {
        List<String> faults = TypeCheck.ofObject(live, schema);
        if (!faults.isEmpty()) {
            throw refusal("failed to create typed live object", live, faults);
        }
    }

    private static StatusException refusal(String what, ObjectNode object, List<String> faults) {
        JsonNode metadata = object.path("metadata");
        return ApiStatus.badRequest(what + " (" + metadata.path("namespace").asText("") + "/"
                + metadata.path("name").asText("") + "; " + object.path("apiVersion").asText() + ", Kind="
                + object.path("kind").asText() + "): " + TypeCheck.message(faults));
    }
}
