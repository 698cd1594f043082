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

/** Single-field validators, from which the kinds' rules are built. A boolean result is true if the field is valid. */
final class Check {
    private static final long LARGEST_ID = Integer.MAX_VALUE;

    private Check() {}

    /** Requires a non-empty string. */
    static boolean required(JsonNode object, String field, FieldPath path, Problems problems) {
        if (Tree.text(object, field).isEmpty()) {
            problems.required(path.field(field), "");
            return false;
        }
        return true;
    }

    /** Requires one of the allowed strings. */
    static boolean oneOf(JsonNode object, String field, FieldPath path, Problems problems, List<String> allowed) {
        return required(object, field, path, problems) && oneOfIfGiven(object, field, path, problems, allowed);
    }

    /** Requires one of the allowed strings if the field is set. */
    static boolean oneOfIfGiven(JsonNode object, String field, FieldPath path, Problems problems,
            List<String> allowed) {
        String text = Tree.text(object, field);
        if (Tree.has(object, field) && !Tree.contains(allowed, text)) {
            problems.notSupported(path.field(field), JsonNodeFactory.instance.textNode(text), allowed);
            return false;
        }
        return true;
    }

    /** Requires a non-empty string in the given format. */
    static boolean format(JsonNode object, String field, FieldPath path, Problems problems,
            Function<String, List<String>> format) {
        return required(object, field, path, problems) && formatIfGiven(object, field, path, problems, format);
    }

    /** Checks a string's format unless it is missing or empty. */
    static boolean formatIfGiven(JsonNode object, String field, FieldPath path, Problems problems,
            Function<String, List<String>> format) {
        String text = Tree.text(object, field);
        return text.isEmpty() || format(text, path.field(field), problems, format);
    }

    /** Checks a string's format if the field is set, even to an empty string. */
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

    /** Rejects duplicate list items. */
    static void distinct(JsonNode object, String field, FieldPath path, Problems problems) {
        Set<JsonNode> seen = new HashSet<>();
        each(object, field, path, (item, at) -> {
            if (!seen.add(item)) {
                problems.duplicate(at, item);
            }
        });
    }

    /** Requires each list item to have a DNS label of its own as its {@code name}. */
    static void uniqueNames(JsonNode object, String field, FieldPath path, Problems problems) {
        Set<String> seen = new HashSet<>();
        each(object, field, path, (item, at) -> {
            if (format(item, "name", at, problems, NameFormats::dnsLabel) && !seen.add(Tree.text(item, "name"))) {
                problems.duplicate(at.field("name"), item.path("name"));
            }
        });
    }

    /** Requires a non-empty list, in which {@code *} may appear only on its own. */
    static void wildcardAlone(JsonNode object, String field, FieldPath path, Problems problems) {
        List<String> items = Tree.texts(object, field);
        notEmpty(object, field, path, problems);
        invalidIf(items.size() > 1 && items.contains("*"), object, field, path, problems,
                "if '*' is present, must not specify other " + field);
    }

    /** Requires a non-empty list. */
    static boolean notEmpty(JsonNode object, String field, FieldPath path, Problems problems) {
        if (Tree.list(object, field).isEmpty()) {
            problems.required(path.field(field), "must contain at least one value");
            return false;
        }
        return true;
    }

    /** Limits a string's length in UTF-8 bytes. */
    static boolean atMostBytes(JsonNode object, String field, int limit, FieldPath path, Problems problems) {
        if (Tree.text(object, field).getBytes(StandardCharsets.UTF_8).length > limit) {
            problems.tooLong(path.field(field), limit);
            return false;
        }
        return true;
    }

    /** Limits a list's length. */
    static void atMostItems(JsonNode object, String field, int limit, FieldPath path, Problems problems) {
        if (Tree.list(object, field).size() > limit) {
            problems.tooMany(path.field(field), Tree.list(object, field).size(), limit);
        }
    }

    /** Forbids the field. */
    static void absent(JsonNode object, String field, FieldPath path, Problems problems, String why) {
        if (Tree.has(object, field)) {
            problems.forbidden(path.field(field), why);
        }
    }

    /** Reports the field as invalid if the condition is true. */
    static void invalidIf(boolean condition, JsonNode object, String field, FieldPath path, Problems problems,
            String why) {
        if (condition) {
            problems.invalid(path.field(field), orNull(object.get(field)), why);
        }
    }

    /** Checks a string's format. */
    static boolean format(String text, FieldPath path, Problems problems, Function<String, List<String>> format) {
        List<String> messages = format.apply(text);
        MetadataRules.report(problems, path, text, messages);
        return messages.isEmpty();
    }

    /** Rejects a negative number. */
    static boolean notNegative(JsonNode object, String field, FieldPath path, Problems problems) {
        return atLeast(object, field, 0, path, problems, "must be greater than or equal to 0");
    }

    /** Checks an optional number's minimum. */
    static boolean atLeast(JsonNode object, String field, long least, FieldPath path, Problems problems,
            String message) {
        JsonNode value = Tree.value(object, field);
        if (value != null && value.isNumber() && value.longValue() < least) {
            problems.invalid(path.field(field), value, message);
            return false;
        }
        return true;
    }

    /** Checks an optional number's range, with inclusive bounds. */
    static boolean within(JsonNode object, String field, long least, long most, FieldPath path, Problems problems) {
        JsonNode value = Tree.value(object, field);
        if (value != null && value.isNumber() && (value.longValue() < least || value.longValue() > most)) {
            problems.invalid(path.field(field), value, "must be between " + least + " and " + most + ", inclusive");
            return false;
        }
        return true;
    }

    /** Checks an optional UID or GID. */
    static boolean identity(JsonNode object, String field, FieldPath path, Problems problems) {
        return within(object, field, 0, LARGEST_ID, path, problems);
    }

    /** Checks a port number or port name. */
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

    /** Rejects a change to an immutable field. */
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
