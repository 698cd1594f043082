package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Null-safe accessors for JSON trees with Go's zero-value semantics: a missing or null field is empty, 0 or false.
 *
 * <p>Decoding checks types before the rules run. A value of the wrong type is treated as missing.
 */
public final class Tree {
    private static final ObjectNode NOTHING = JsonNodeFactory.instance.objectNode();
    private static final ArrayNode NONE = JsonNodeFactory.instance.arrayNode();

    private Tree() {}

    /** Returns a string field, or empty. */
    public static String text(@Nullable JsonNode object, String field) {
        JsonNode value = object == null ? null : object.get(field);
        return value != null && value.isTextual() ? value.textValue() : "";
    }

    /** Returns an integer field, or 0. */
    public static long number(@Nullable JsonNode object, String field) {
        JsonNode value = object == null ? null : object.get(field);
        return value != null && value.isNumber() ? value.longValue() : 0;
    }

    /** Returns a boolean field, or false. */
    public static boolean flag(@Nullable JsonNode object, String field) {
        JsonNode value = object == null ? null : object.get(field);
        return value != null && value.booleanValue();
    }

    /** Whether a field is there and not null. */
    public static boolean has(@Nullable JsonNode object, String field) {
        JsonNode value = object == null ? null : object.get(field);
        return value != null && !value.isNull();
    }

    /** Returns a field's value, or null if it is missing or JSON null. */
    public static @Nullable JsonNode value(@Nullable JsonNode object, String field) {
        JsonNode value = object == null ? null : object.get(field);
        return value == null || value.isNull() ? null : value;
    }

    /** An object, or null if it is missing. */
    public static @Nullable ObjectNode object(@Nullable JsonNode object, String field) {
        return object != null && object.get(field) instanceof ObjectNode found ? found : null;
    }

    /** Returns an object field, or a shared empty object. The result must not be modified. */
    public static ObjectNode view(@Nullable JsonNode object, String field) {
        ObjectNode found = object(object, field);
        return found == null ? NOTHING : found;
    }

    /** Returns an array field, or a shared empty array. The result must not be modified. */
    public static ArrayNode list(@Nullable JsonNode object, String field) {
        return object != null && object.get(field) instanceof ArrayNode found ? found : NONE;
    }

    /** Returns an object field for writing, creating it if necessary. */
    public static ObjectNode make(ObjectNode object, String field) {
        return object.get(field) instanceof ObjectNode found ? found : object.putObject(field);
    }

    /** Sets a default if the field is unset. */
    public static void orText(ObjectNode object, String field, String value) {
        if (!has(object, field)) {
            object.put(field, value);
        }
    }

    /** Sets a default if the field is unset or empty. */
    public static void orTextIfEmpty(ObjectNode object, String field, String value) {
        if (text(object, field).isEmpty()) {
            object.put(field, value);
        }
    }

    /** Sets a default if the field is unset. */
    public static void orNumber(ObjectNode object, String field, int value) {
        if (!has(object, field)) {
            object.put(field, value);
        }
    }

    /** Sets a default if the field is unset or zero. */
    public static void orNumberIfZero(ObjectNode object, String field, int value) {
        if (number(object, field) == 0) {
            object.put(field, value);
        }
    }

    /** Sets an empty object if the field is unset. */
    public static void orEmpty(ObjectNode object, String field) {
        if (!has(object, field)) {
            object.putObject(field);
        }
    }

    /** Compares two values, treating missing, null and empty containers as equal. */
    public static boolean same(@Nullable JsonNode one, @Nullable JsonNode other) {
        if (blank(one)) {
            return blank(other);
        }
        return one != null && one.equals(other);
    }

    /** Returns an array field's items as strings. */
    static List<String> texts(@Nullable JsonNode object, String field) {
        return list(object, field).valueStream().map(JsonNode::asText).toList();
    }

    /** The names of all fields that either object has. */
    static Set<String> names(ObjectNode one, ObjectNode other) {
        Set<String> names = new TreeSet<>();
        one.fieldNames().forEachRemaining(names::add);
        other.fieldNames().forEachRemaining(names::add);
        return names;
    }

    static boolean contains(List<String> list, String text) {
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).equals(text)) {
                return true;
            }
        }
        return false;
    }

    private static boolean blank(@Nullable JsonNode value) {
        return value == null || value.isNull() || (value.isContainerNode() && value.isEmpty());
    }
}
