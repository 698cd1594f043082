package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.util.HashMap;
import java.util.Map;

/**
 * Rejects duplicates in a custom resource's lists with the {@code x-kubernetes-list-type} {@code set} or {@code map}.
 */
final class ListRules {
    private ListRules() {}

    /** Each repeated value or key is reported once, at its second occurrence. */
    static void check(SchemaNode schema, JsonNode list, FieldPath path, Problems problems) {
        if (!list.isArray() || schema.listType() == Schema.ListType.ATOMIC) {
            return;
        }
        boolean map = schema.listType() == Schema.ListType.MAP;
        for (int i = 0; map && i < list.size(); i++) {
            if (!list.get(i).isObject() && !list.get(i).isNull()) {
                problems.add(FieldProblem.Kind.INVALID, path.index(i), "Invalid value: "
                        + GoSyntax.badValue(list.get(i)) + ": must be an object for an array of list-type map");
                return;
            }
        }
        Map<JsonNode, Integer> occurrences = new HashMap<>();
        for (int i = 0; i < list.size(); i++) {
            JsonNode identity = map ? keys(schema, list.get(i)) : list.get(i);
            if (occurrences.merge(identity, 1, Integer::sum) == 2) {
                problems.add(FieldProblem.Kind.DUPLICATE, path.index(i),
                        "Duplicate value: " + GoSyntax.badValue(identity));
            }
        }
    }

    private static JsonNode keys(SchemaNode list, JsonNode item) {
        ObjectNode keys = Documents.JSON.createObjectNode();
        list.listKeys().stream().filter(item::has).forEach(name -> keys.set(name, item.get(name)));
        return keys;
    }
}
