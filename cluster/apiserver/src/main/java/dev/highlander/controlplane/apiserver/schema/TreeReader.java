package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.schema.Schema.Presence;
import dev.highlander.controlplane.apiserver.schema.Structure.Body;
import dev.highlander.controlplane.apiserver.schema.Structure.Body.Slot;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one document against its schema in a single pass. It prunes unknown fields, records unknown and duplicate
 * fields, canonicalizes values, and drops or adds zero values as Go would.
 */
final class TreeReader {
    /** Kubernetes' limit on the number of strict decoding errors. */
    static final int MAX_FAULTS = 100;

    /** The prefix of an unknown-field error. The quoted path follows. */
    static final String UNKNOWN_FIELD = "unknown field";

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JsonParser parser;
    private final boolean complete;
    private final ReadPath readPath = new ReadPath();
    private List<String> faults = List.of();

    /**
     * Creates a reader for one document.
     *
     * @param parser positioned before the document or at its first token
     * @param complete whether to drop and add zero values as Go would
     */
    TreeReader(JsonParser parser, boolean complete) {
        this.parser = parser;
        this.complete = complete;
    }

    /** Kubernetes' messages for the unknown and duplicate fields, in document order. */
    List<String> faults() {
        return faults;
    }

    /** Reads the root object. The current token must be its opening brace. */
    ObjectNode root(SchemaNode schema) throws IOException {
        readPath.owner(schema);
        return object(schema);
    }

    /** Reads the value at the current token as a struct of its own, which is empty if the token is null. */
    JsonNode struct(SchemaNode schema) throws IOException {
        readPath.owner(schema);
        return element(schema);
    }

    /** Reads the value at the current token. */
    private JsonNode value(SchemaNode schema) throws IOException {
        JsonToken token = parser.currentToken();
        if (schema.custom()) {
            // Wrong types in a custom resource are found by validation, and unknown fields by the Pruner.
            return anything();
        }
        if (token == JsonToken.VALUE_NULL) {
            return NullNode.instance;
        }
        return switch (schema.type()) {
            case OBJECT -> token == JsonToken.START_OBJECT ? object(schema) : mismatch(schema, token);
            case MAP -> token == JsonToken.START_OBJECT ? map(schema) : mismatch(schema, token);
            case ARRAY -> token == JsonToken.START_ARRAY ? array(schema) : mismatch(schema, token);
            case STRING -> token == JsonToken.VALUE_STRING ? text(schema) : mismatch(schema, token);
            case INTEGER -> token == JsonToken.VALUE_NUMBER_INT ? integer(schema) : mismatch(schema, token);
            case NUMBER -> token.isNumeric() ? number() : mismatch(schema, token);
            case BOOLEAN ->
                token.isBoolean() ? BooleanNode.valueOf(token == JsonToken.VALUE_TRUE) : mismatch(schema, token);
            case INT_OR_STRING -> switch (token) {
                case VALUE_STRING -> TextNode.valueOf(Scalars.wellFormed(parser.getText()));
                case VALUE_NUMBER_INT -> integer(schema);
                default -> mismatch(schema, token);
            };
            case QUANTITY -> token == JsonToken.VALUE_STRING || token.isNumeric()
                    ? TextNode.valueOf(Scalars.quantity(parser.getText()))
                    : mismatch(schema, token);
            case ANY -> anything();
        };
    }

    private ObjectNode object(SchemaNode schema) throws IOException {
        Body body = schema.body();
        ObjectNode object = NODES.objectNode();
        boolean droppable = false;
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            SchemaNode field = body.fields().get(name);
            parser.nextToken();
            readPath.enter(name);
            if (field != null) {
                JsonNode value = isSchemaUnion(field) ? schemaUnion(schema, field) : value(field);
                droppable |= drops(field, value);
                put(object, name, value);
            } else if (body.values() != null) {
                put(object, name, element(body.values()));
            } else if (body.preservesUnknown() || body.custom()) {
                put(object, name, anything());
            } else {
                fault(UNKNOWN_FIELD, readPath.toString());
                parser.skipChildren();
            }
            readPath.leave();
        }
        return body.custom() || !complete ? object : shaped(body, object, droppable);
    }

    /** A CRD's {@code items} and {@code additionalProperties}, which the definitions give no type. */
    private static boolean isSchemaUnion(SchemaNode field) {
        return field.type() == Schema.Type.ANY && field.name().contains(".JSONSchemaPropsOr");
    }

    /** Reads a nested schema, or the union's other alternative: a list of schemas or a boolean. */
    private JsonNode schemaUnion(SchemaNode enclosing, SchemaNode union) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            // Kubernetes silently drops unknown fields here, even with strict field validation.
            List<String> before = List.copyOf(faults);
            ObjectNode inner = object(enclosing);
            faults = new ArrayList<>(before);
            return inner;
        }
        JsonNode other = anything();
        if (!union.name().endsWith("OrBool")) {
            return other.isArray() ? other : NullNode.instance;
        }
        if (!other.isBoolean() && !other.isNull()) {
            throw new DocumentException(readPath + ": boolean or JSON schema expected");
        }
        return other;
    }

    private void put(ObjectNode object, String name, JsonNode value) {
        if (object.replace(name, value) != null) {
            fault("duplicate field", readPath.toString());
        }
    }

    /** Removes the fields that Go would omit, and adds those that it always writes. */
    static ObjectNode shaped(Body body, ObjectNode object, boolean droppable) {
        if (droppable) {
            object.properties().removeIf(entry -> {
                SchemaNode field = body.fields().get(entry.getKey());
                return field != null && drops(field, entry.getValue()) && field.presence() != Presence.ALWAYS
                        && field.presence() != Presence.NULL_IF_MISSING;
            });
        }
        for (Slot slot : body.always()) {
            JsonNode present = object.get(slot.name());
            if (present == null || (present.isNull() && slot.schema().presence() == Presence.ALWAYS)) {
                object.set(slot.name(), ZeroValues.fill(slot.schema()));
            }
        }
        return object;
    }

    static boolean drops(SchemaNode field, JsonNode value) {
        return value.isNull() || (field.presence() == Presence.OMIT_EMPTY && ZeroValues.isEmpty(field, value));
    }

    private ObjectNode map(SchemaNode schema) throws IOException {
        ObjectNode map = NODES.objectNode();
        SchemaNode values = schema.mapValues();
        for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
            parser.nextToken();
            readPath.enter(key);
            put(map, Scalars.wellFormed(key), element(values));
            readPath.leave();
        }
        return map;
    }

    private ArrayNode array(SchemaNode schema) throws IOException {
        ArrayNode array = NODES.arrayNode();
        SchemaNode items = schema.listItems();
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            readPath.enter(i);
            array.add(element(items));
            readPath.leave();
        }
        return array;
    }

    /** Go decodes a null element of a list or map as the zero value. */
    private JsonNode element(SchemaNode schema) throws IOException {
        JsonNode value = value(schema);
        return value.isNull() && !schema.custom() ? ZeroValues.of(schema) : value;
    }

    private JsonNode text(SchemaNode schema) throws IOException {
        String text = Scalars.wellFormed(parser.getText());
        String format = schema.format();
        return TextNode.valueOf(format.isEmpty() ? text : Scalars.canonical(format, text));
    }

    private JsonNode integer(SchemaNode schema) throws IOException {
        JsonParser.NumberType type = parser.getNumberType();
        if (type == JsonParser.NumberType.INT || type == JsonParser.NumberType.LONG) {
            long value = parser.getLongValue();
            if (value == (int) value) {
                return IntNode.valueOf((int) value);
            }
            if (!schema.format().equals("int32") && schema.type() == Schema.Type.INTEGER) {
                return LongNode.valueOf(value);
            }
        }
        throw readPath.wrongType("number " + parser.getText(), schema);
    }

    private JsonNode mismatch(SchemaNode schema, JsonToken token) throws IOException {
        throw readPath.wrongType(described(token, schema), schema);
    }

    private String described(JsonToken token, SchemaNode schema) throws IOException {
        return switch (token) {
            case START_OBJECT -> "object";
            case START_ARRAY -> "array";
            case VALUE_STRING -> "string";
            case VALUE_TRUE, VALUE_FALSE -> "bool";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                schema.type() == Schema.Type.INTEGER ? "number " + parser.getText() : "number";
            default -> token.asString() == null ? "value" : token.asString();
        };
    }

    /** Reads the current value without a schema. */
    private JsonNode anything() throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> map(Structure.ANYTHING);
            case START_ARRAY -> array(Structure.ANYTHING);
            case VALUE_STRING -> TextNode.valueOf(Scalars.wellFormed(parser.getText()));
            case VALUE_TRUE -> BooleanNode.TRUE;
            case VALUE_FALSE -> BooleanNode.FALSE;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number();
            default -> NullNode.instance;
        };
    }

    /** Reads an untyped number as Go does: 64-bit integers exactly, all others as doubles. */
    private JsonNode number() throws IOException {
        return switch (parser.getNumberType()) {
            case INT, LONG -> whole(parser.getLongValue());
            case BIG_INTEGER -> fromDouble(new BigInteger(parser.getText()).doubleValue());
            default -> fromDouble(parser.getDoubleValue());
        };
    }

    /** Uses one node type per value, so that equal documents yield equal trees. */
    private static JsonNode whole(long value) {
        return value == (int) value ? IntNode.valueOf((int) value) : LongNode.valueOf(value);
    }

    private static JsonNode fromDouble(double value) {
        if (Double.isInfinite(value) || Double.isNaN(value)) {
            throw new DocumentException("json: cannot unmarshal number into Go value of type float64");
        }
        // Go writes whole doubles without a fraction.
        return value == Math.rint(value) && Math.abs(value) < 1e15 ? whole((long) value) : DoubleNode.valueOf(value);
    }

    private void fault(String what, @Nullable String path) {
        if (faults.isEmpty()) {
            faults = new ArrayList<>();
        }
        if (faults.size() < MAX_FAULTS) {
            faults.add(what + " \"" + path + "\"");
        }
    }
}
