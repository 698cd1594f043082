package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Structure.Body;
import dev.highlander.controlplane.apiserver.schema.Structure.Body.Slot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Validates an object against its schema: required fields, enums, duplicate names and each type's {@link TypeBehavior}.
 * Custom resources get OpenAPI v3 validation instead.
 *
 * <p>As in Kubernetes, required fields and enums are not enforced in the status of built-in kinds.
 */
public final class Validator {
    private final Problems problems;

    private Validator(Problems problems) {
        this.problems = problems;
    }

    /** Validates an object and reports all errors. */
    public static void validate(Schema schema, ObjectNode object, Problems problems) {
        SchemaNode node = (SchemaNode) schema;
        if (node.custom()) {
            CustomValidator.validate(node, object, null, problems);
        } else {
            new Validator(problems).object(node, object, FieldPath.ROOT, true);
        }
    }

    /** Validates an update of {@code old}. A custom resource may keep its existing errors (validation ratcheting). */
    public static void validateUpdate(Schema schema, ObjectNode object, ObjectNode old, Problems problems) {
        if (schema.custom()) {
            CustomValidator.validate((SchemaNode) schema, object, old, problems);
        } else {
            validate(schema, object, problems);
        }
    }

    /** Like {@link #validateUpdate}, for a write to the status subresource. */
    public static void validateStatusUpdate(Schema schema, ObjectNode object, ObjectNode old, Problems problems) {
        if (schema.custom()) {
            CustomValidator.validateStatus((SchemaNode) schema, object, old, problems);
        } else {
            validate(schema, object, problems);
        }
    }

    /** Validates a CRD field's default against the field's schema. */
    public static void validateDefault(Schema schema, JsonNode value, FieldPath path, Problems problems) {
        CustomValidator.validateDefault((SchemaNode) schema, value, path, problems);
    }

    /**
     * Whether the errors so far prevent the evaluation of CEL rules, which assume that the object matches its schema.
     */
    public static boolean blocksRules(Problems problems) {
        return !problems.isEmpty() && problems.all().stream().anyMatch(CustomValidator::blocksRules);
    }

    private void object(SchemaNode schema, ObjectNode object, FieldPath path, boolean root) {
        Body body = schema.body();
        for (Slot slot : body.needed()) {
            if (isMissing(slot.schema(), object.get(slot.name()))) {
                problems.required(path.field(slot.name()), "");
            }
        }
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            SchemaNode field = body.fields().get(entry.getKey());
            if (field != null && !(root && entry.getKey().equals("status"))) {
                value(field, entry.getValue(), path, entry.getKey());
            }
        }
        body.behavior().validate(object, path, problems);
    }

    /** Null, an empty string and an empty list count as missing. Zero and false may be intended, so they do not. */
    private static boolean isMissing(SchemaNode schema, @org.jspecify.annotations.Nullable JsonNode value) {
        if (value == null || value.isNull()) {
            return true;
        }
        return switch (schema.type()) {
            case STRING -> value.isTextual() && value.textValue().isEmpty();
            case ARRAY -> value.isEmpty();
            case OBJECT, MAP, INTEGER, NUMBER, BOOLEAN, INT_OR_STRING, QUANTITY, ANY -> false;
        };
    }

    private void value(SchemaNode schema, JsonNode value, FieldPath parent, String name) {
        switch (schema.type()) {
            case OBJECT -> {
                if (value instanceof ObjectNode inner) {
                    object(schema, inner, parent.field(name), false);
                }
            }
            case ARRAY -> array(schema, value, parent, name);
            case MAP -> map(schema, value, parent, name);
            case STRING -> {
                List<String> known = schema.enumValues();
                if (!known.isEmpty() && value.isTextual() && !value.textValue().isEmpty()
                        && !known.contains(value.textValue())) {
                    problems.notSupported(parent.field(name), value, known);
                }
            }
            case INTEGER, NUMBER, BOOLEAN, INT_OR_STRING, QUANTITY, ANY -> {
                // Already checked during decoding.
            }
        }
    }

    private void array(SchemaNode schema, JsonNode array, FieldPath parent, String name) {
        SchemaNode items = schema.listItems();
        List<String> known = items.enumValues();
        if (items.type() != Schema.Type.OBJECT && known.isEmpty()) {
            return;
        }
        FieldPath path = parent.field(name);
        int index = 0;
        for (JsonNode item : array) {
            if (item instanceof ObjectNode object) {
                object(items, object, path.index(index), false);
            } else if (!known.isEmpty() && !known.contains(item.asText())) {
                problems.notSupported(path.index(index), item, known);
            }
            index++;
        }
        if (namesMustDiffer(schema, items)) {
            reportRepeatedNames(array, path);
        }
    }

    /**
     * Kubernetes rejects duplicate container or volume names, but only warns about duplicate environment variables or
     * pull secrets.
     */
    private static boolean namesMustDiffer(SchemaNode list, SchemaNode items) {
        return list.listType() == Schema.ListType.MAP && list.listKeys().size() == 1
                && list.listKeys().getFirst().equals("name")
                && !items.name().endsWith(".EnvVar") && !items.name().endsWith(".LocalObjectReference");
    }

    private void reportRepeatedNames(JsonNode array, FieldPath path) {
        if (array.size() < 2) {
            return;
        }
        Set<JsonNode> seen = new HashSet<>();
        int index = 0;
        for (JsonNode item : array) {
            JsonNode key = item.path("name");
            if (key.isTextual() && !key.textValue().isEmpty() && !seen.add(key)) {
                problems.duplicate(path.index(index).field("name"), key);
            }
            index++;
        }
    }

    private void map(SchemaNode schema, JsonNode map, FieldPath parent, String name) {
        SchemaNode values = schema.mapValues();
        if (values.type() != Schema.Type.OBJECT) {
            return;
        }
        FieldPath path = parent.field(name);
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            if (entry.getValue() instanceof ObjectNode object) {
                object(values, object, path.key(entry.getKey()), false);
            }
        }
    }
}
