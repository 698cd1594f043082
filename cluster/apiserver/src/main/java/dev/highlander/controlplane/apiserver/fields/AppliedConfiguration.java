package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.ArrayList;
import java.util.List;

/** What must be true of an applied configuration so that it can be told who owns what: known fields, and items with keys of their own. */
public final class AppliedConfiguration {
    private AppliedConfiguration() {}

    /**
     * Refuses a configuration whose fields cannot be owned one by one.
     *
     * @param configuration what is applied, decoded along the schema
     * @param schema what objects of its kind look like
     * @param unknownFields the paths of fields that decoding did not know, for example {@code spec.nonsense}
     * @throws StatusException 400 with all that is wrong
     */
    public static void check(ObjectNode configuration, Schema schema, List<String> unknownFields) {
        List<String> faults = new ArrayList<>();
        unknownFields.forEach(field -> faults.add("." + field + ": field not declared in schema"));
        faults.addAll(TypeCheck.ofConfiguration(configuration, schema));
        if (!faults.isEmpty()) {
            throw refusal("failed to create typed patch object", configuration, faults);
        }
    }

    /** Refuses to apply anything to a custom resource that does not have the types of its schema, which has changed since. */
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
