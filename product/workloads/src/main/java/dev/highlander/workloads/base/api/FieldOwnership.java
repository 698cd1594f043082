package dev.highlander.workloads.base.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.base.objects.Marks;
import java.util.Optional;

/**
 * Moves the fields that we own by a create, update or merge patch to our server-side apply entry in {@code managedFields}. An apply removes only what an
 * earlier apply of the same manager owned, so without this a variable that is taken out of a workload would stay in its pods.
 */
public final class FieldOwnership {
    private FieldOwnership() {}

    /** The new {@code managedFields} of an object; empty if they need no change. */
    public static Optional<ArrayNode> consolidated(JsonNode object) {
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        ObjectNode fields = entries.addObject().put("manager", Marks.MANAGER).put("operation", "Apply")
                .put("apiVersion", object.path("apiVersion").asText()).put("fieldsType", "FieldsV1")
                .putObject("fieldsV1");
        boolean changed = false;
        for (JsonNode entry : object.at("/metadata/managedFields")) {
            boolean update = entry.path("operation").asText().equals("Update");
            // A create is recorded under the client's user agent; it is recognised by our label.
            boolean ours = entry.path("manager").asText().equals(Marks.MANAGER)
                    || (update && entry.at("/fieldsV1/f:metadata/f:labels").has("f:" + Marks.MANAGED_BY));
            if (ours && !entry.has("subresource")) {
                union(fields, entry.path("fieldsV1"));
                changed |= update;
            } else {
                entries.add(entry);
            }
        }
        return changed ? Optional.of(entries) : Optional.empty();
    }

    private static void union(ObjectNode into, JsonNode fields) {
        fields.properties().forEach(field -> union(into.withObjectProperty(field.getKey()), field.getValue()));
    }
}
