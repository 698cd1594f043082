package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Structure.Body;
import dev.highlander.controlplane.apiserver.schema.Structure.Body.Slot;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies defaults in place and top-down: first the schema's static defaults, then the type's {@link TypeBehavior}.
 * Subtrees without defaults are skipped.
 */
public final class Defaulter {
    private static final byte YES = 1;
    private static final byte NO = 2;

    private Defaulter() {}

    /** Fills in the defaults of a whole object. */
    public static void fill(Schema schema, ObjectNode object) {
        object((SchemaNode) schema, object);
    }

    private static void object(SchemaNode schema, ObjectNode object) {
        Body body = schema.body();
        for (Slot slot : body.defaulted()) {
            JsonNode value = slot.schema().defaultValue();
            if (value != null && isUnset(slot.schema(), object.get(slot.name()))) {
                object.set(slot.name(), value.deepCopy());
            }
        }
        body.behavior().fillDefaults(object);
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            SchemaNode field = body.fields().get(entry.getKey());
            SchemaNode inner = field != null ? field : body.values();
            if (inner != null) {
                if (replacesNull(inner, entry.getValue())) {
                    entry.setValue(Objects.requireNonNull(inner.defaultValue()).deepCopy());
                }
                value(inner, entry.getValue());
            }
        }
    }

    private static void value(SchemaNode schema, JsonNode value) {
        if (!value.isContainerNode() || !reachesDefaults(schema)) {
            return;
        }
        if (value instanceof ObjectNode object) {
            object(schema, object);
        } else if (value instanceof ArrayNode list) {
            SchemaNode items = schema.items();
            for (int i = 0; items != null && i < list.size(); i++) {
                if (replacesNull(items, list.get(i))) {
                    list.set(i, Objects.requireNonNull(items.defaultValue()).<JsonNode>deepCopy());
                }
                value(items, list.get(i));
            }
        }
    }

    /** In a custom resource, a map's values and a list's items can have defaults too. */
    private static boolean replacesNull(SchemaNode schema, JsonNode value) {
        return value.isNull() && !schema.nullable() && schema.defaultValue() != null;
    }

    /** As in Go, a zero value counts as unset unless the field is a pointer. */
    private static boolean isUnset(SchemaNode schema, @Nullable JsonNode present) {
        if (present == null) {
            return true;
        }
        if (present.isNull()) {
            return !schema.nullable();
        }
        return switch (schema.presence()) {
            case OMIT_EMPTY, ALWAYS -> !schema.custom() && ZeroValues.isEmpty(schema, present);
            case AS_GIVEN, NULL_IF_MISSING -> false;
        };
    }

    private static boolean reachesDefaults(SchemaNode schema) {
        Body body = schema.body();
        byte known = body.defaultsBelow();
        if (known == 0) {
            known = search(body, new HashSet<>()) ? YES : NO;
            body.defaultsBelow(known);
        }
        return known == YES;
    }

    private static boolean search(@Nullable Body body, Set<Body> seen) {
        if (body == null || !seen.add(body)) {
            return false;
        }
        if (body.defaulted().length > 0 || !body.behavior().equals(TypeBehavior.NONE)) {
            return true;
        }
        for (SchemaNode field : body.fields().values()) {
            if (search(field.body(), seen)) {
                return true;
            }
        }
        SchemaNode values = body.values();
        SchemaNode items = body.items();
        return (values != null && (values.defaultValue() != null || search(values.body(), seen)))
                || (items != null && (items.defaultValue() != null || search(items.body(), seen)));
    }
}
