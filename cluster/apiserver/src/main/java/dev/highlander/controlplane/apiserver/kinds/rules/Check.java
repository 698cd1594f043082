package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.NameFormats;
import dev.highlander.controlplane.apiserver.schema.Problems;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The checks that rules are made of: one field, one demand. Each tells whether the field was fine. */
final class Check {
    private static final long LARGEST_ID = Integer.MAX_VALUE;

    private Check() {}

    /** A text must be there. */
    static boolean required(JsonNode object, String field, FieldPath path, Problems problems) {
        if (Tree.text(object, field).isEmpty()) {
            problems.required(path.field(field), "");
            return false;
        }
        return true;
    }

    /** A text must be there and one of these. */
    static boolean oneOf(JsonNode object, String field, FieldPath path, Problems problems, List<String> allowed) {
        return required(object, field, path, problems) && oneOfIfGiven(object, field, path, problems, allowed);
    }

    /** A text must be one of these if it is there. */
    static boolean oneOfIfGiven(JsonNode object, String field, FieldPath path, Problems problems,
            List<String> allowed) {
        String text = Tree.text(object, field);
        if (Tree.has(object, field) && !Tree.contains(allowed, text)) {
            problems.notSupported(path.field(field), JsonNodeFactory.instance.textNode(text), allowed);
            return false;
        }
        return true;
    }

    /** A text must be there and follow a format. */
    static boolean format(JsonNode object, String field, FieldPath path, Problems problems,
            Function<String, List<String>> format) {
        return required(object, field, path, problems) && formatIfGiven(object, field, path, problems, format);
    }

    /** A text must follow a format if it is there. */
    static boolean formatIfGiven(JsonNode object, String field, FieldPath path, Problems problems,
            Function<String, List<String>> format) {
        String text = Tree.text(object, field);
        return text.isEmpty() || format(text, path.field(field), problems, format);
    }

    /** An optional text must follow a format, even if it is empty. */
    static boolean formatIfPresent(JsonNode object, String field, FieldPath path, Problems problems,
            Function<String, List<String>> format) {
        return !Tree.has(object, field) || format(Tree.text(object, field), path.field(field), problems, format);
    }

    /** Checks each item of a list at its path. */
    static void each(@Nullable JsonNode object, String field, FieldPath path, BiConsumer<JsonNode, FieldPath> check) {
        ArrayNode items = Tree.list(object, field);
        for (int i = 0; i < items.size(); i++) {
            check.accept(items.get(i), path.field(field).index(i));
        }
    }

    /** No item of a list may stand twice. */
    static void distinct(JsonNode object, String field, FieldPath path, Problems problems) {
        Set<JsonNode> seen = new HashSet<>();
        each(object, field, path, (item, at) -> {
            if (!seen.add(item)) {
                problems.duplicate(at, item);
            }
        });
    }

    /** A list must have an item, and {@code *} only as its one item. */
    static void wildcardAlone(JsonNode object, String field, FieldPath path, Problems problems) {
        List<String> items = Tree.texts(object, field);
        notEmpty(object, field, path, problems);
        invalidIf(items.size() > 1 && items.contains("*"), object, field, path, problems,
                "if '*' is present, must not specify other " + field);
    }

    /** A list must have an item. */
    static boolean notEmpty(JsonNode object, String field, FieldPath path, Problems problems) {
        if (Tree.list(object, field).isEmpty()) {
            problems.required(path.field(field), "must contain at least one value");
            return false;
        }
        return true;
    }

    /** A text must not have more than so many bytes. */
    static boolean atMostBytes(JsonNode object, String field, int limit, FieldPath path, Problems problems) {
        if (Tree.text(object, field).getBytes(StandardCharsets.UTF_8).length > limit) {
            problems.tooLong(path.field(field), limit);
            return false;
        }
        return true;
    }

    /** A list must not have more than so many items. */
    static void atMostItems(JsonNode object, String field, int limit, FieldPath path, Problems problems) {
        if (Tree.list(object, field).size() > limit) {
            problems.tooMany(path.field(field), Tree.list(object, field).size(), limit);
        }
    }

    /** A field must not be there. */
    static void absent(JsonNode object, String field, FieldPath path, Problems problems, String why) {
        if (Tree.has(object, field)) {
            problems.forbidden(path.field(field), why);
        }
    }

    /** A field's value is invalid if the condition holds. */
    static void invalidIf(boolean condition, JsonNode object, String field, FieldPath path, Problems problems,
            String why) {
        if (condition) {
            problems.invalid(path.field(field), orNull(object.get(field)), why);
        }
    }

    /** A text must follow a format. */
    static boolean format(String text, FieldPath path, Problems problems, Function<String, List<String>> format) {
        List<String> messages = format.apply(text);
        MetadataRules.report(problems, path, text, messages);
        return messages.isEmpty();
    }

    /** A number must not be negative, if it is there. */
    static boolean notNegative(JsonNode object, String field, FieldPath path, Problems problems) {
        return atLeast(object, field, 0, path, problems, "must be greater than or equal to 0");
    }

    /** A number must be so large, if it is there. */
    static boolean atLeast(JsonNode object, String field, long least, FieldPath path, Problems problems,
            String message) {
        JsonNode value = Tree.value(object, field);
        if (value != null && value.isNumber() && value.longValue() < least) {
            problems.invalid(path.field(field), value, message);
            return false;
        }
        return true;
    }

    /** A number must be within bounds, if it is there. */
    static boolean within(JsonNode object, String field, long least, long most, FieldPath path, Problems problems) {
        JsonNode value = Tree.value(object, field);
        if (value != null && value.isNumber() && (value.longValue() < least || value.longValue() > most)) {
            problems.invalid(path.field(field), value, "must be between " + least + " and " + most + ", inclusive");
            return false;
        }
        return true;
    }

    /** A number of a user or group, if it is there. */
    static boolean identity(JsonNode object, String field, FieldPath path, Problems problems) {
        return within(object, field, 0, LARGEST_ID, path, problems);
    }

    /** A number or name of a port. */
    static void portNumberOrName(JsonNode object, String field, FieldPath path, Problems problems) {
        JsonNode port = object.get(field);
        if (port != null && port.isTextual()) {
            format(port.textValue(), path.field(field), problems, NameFormats::portName);
        } else {
            long number = Tree.number(object, field);
            for (String message : NameFormats.port(number)) {
                problems.invalid(path.field(field), JsonNodeFactory.instance.numberNode(number), message);
            }
        }
    }

    /** A field that may not change. */
    static boolean unchanged(ObjectNode updated, ObjectNode old, String field, FieldPath path, Problems problems) {
        if (Tree.same(updated.get(field), old.get(field))) {
            return true;
        }
        problems.invalid(path.field(field), orNull(updated.get(field)), "field is immutable");
        return false;
    }

    private static JsonNode orNull(@Nullable JsonNode value) {
        return value == null ? JsonNodeFactory.instance.nullNode() : value;
    }
}
