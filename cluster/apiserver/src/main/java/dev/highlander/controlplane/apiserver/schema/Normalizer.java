package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Structure.Body;
import java.util.Map;

/**
 * Normalizes a modified built-in object to what Go's JSON encoder would write: drops {@code omitempty} fields that are
 * empty, and adds zero values that are always written. The output of a {@link Decoder} is already normalized.
 */
public final class Normalizer {
    private Normalizer() {}

    /** Normalizes a built-in object in place. Does nothing for a custom resource. */
    public static void normalize(Schema schema, ObjectNode object) {
        if (schema instanceof SchemaNode node && !node.custom()) {
            object(node, object);
        }
    }

    /** Silently prunes a custom resource and applies its defaults in place, as on a read from storage. */
    public static void conform(Schema schema, ObjectNode object) {
        prune(schema, object);
        Defaulter.fill(schema, object);
    }

    /** Silently prunes a custom resource in place. */
    public static void prune(Schema schema, ObjectNode object) {
        Pruner.prune((SchemaNode) schema, object);
    }

    /** Returns the type's zero value as a new tree. */
    public static ObjectNode zero(Schema schema) {
        return schema instanceof SchemaNode node && !node.custom()
                ? ZeroValues.object(node)
                : Documents.JSON.createObjectNode();
    }

    private static void object(SchemaNode schema, ObjectNode object) {
        Body body = schema.body();
        boolean droppable = false;
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            SchemaNode field = body.fields().get(entry.getKey());
            if (field != null) {
                value(field, entry.getValue());
                droppable |= TreeReader.drops(field, entry.getValue());
            }
        }
        TreeReader.shaped(body, object, droppable);
    }

    private static void value(SchemaNode schema, JsonNode value) {
        switch (schema.type()) {
            case OBJECT -> {
                if (value instanceof ObjectNode object) {
                    object(schema, object);
                }
            }
            case MAP, ARRAY -> {
                SchemaNode element = schema.type() == Schema.Type.MAP ? schema.mapValues() : schema.listItems();
                if (value.isContainerNode() && mayHoldStructs(element)) {
                    value.forEach(item -> value(element, item));
                }
            }
            case STRING, INTEGER, NUMBER, BOOLEAN, INT_OR_STRING, QUANTITY, ANY -> {
                // nothing inside
            }
        }
    }

    private static boolean mayHoldStructs(SchemaNode element) {
        return switch (element.type()) {
            case OBJECT, MAP, ARRAY -> true;
            case STRING, INTEGER, NUMBER, BOOLEAN, INT_OR_STRING, QUANTITY, ANY -> false;
        };
    }
}
