package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.schema.internal.GoSyntax;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds errors that prevent field tracking: undeclared fields, type mismatches and list items without a key. Decoding
 * rules out the first two for built-in kinds, but not for custom resources.
 */
final class TypeCheck {
    private final List<String> faults = new ArrayList<>();
    private final boolean allowsDuplicates;

    private TypeCheck(boolean allowsDuplicates) {
        this.allowsDuplicates = allowsDuplicates;
    }

    /** Returns the errors in an applied configuration. */
    static List<String> ofConfiguration(ObjectNode configuration, Schema schema) {
        TypeCheck check = new TypeCheck(false);
        check.value(configuration, schema, "", false);
        return check.faults;
    }

    /** Returns the errors in a complete custom resource, in which duplicate list keys are allowed. */
    static List<String> ofObject(ObjectNode object, Schema schema) {
        TypeCheck check = new TypeCheck(true);
        if (schema.custom()) {
            // Skip metadata: decoding has checked it, and it may be large.
            ObjectNode content = object.objectNode().setAll(object);
            check.value(content.without("metadata"), schema, "", false);
        }
        return check.faults;
    }

    static String message(List<String> faults) {
        return faults.size() == 1 ? faults.getFirst() : "errors:\n  " + String.join("\n  ", faults);
    }

    /** Unlike in pruning, a schema that preserves unknown fields allows them at every depth: they are {@code inherited}. */
    private void value(JsonNode value, @Nullable Schema schema, String path, boolean inherited) {
        if (schema == null || value.isNull()) {
            return;
        }
        boolean open = (inherited && schema.custom()) || schema.preservesUnknown();
        String mismatch = mismatch(schema, value);
        if (!mismatch.isEmpty()) {
            faults.add(path + ": expected " + mismatch);
        } else if (value.isObject()) {
            value.forEachEntry((name, inner) -> {
                Schema field = Granularity.field(schema, name);
                if (field == null && schema.type() == Schema.Type.OBJECT && !open && !schema.fields().isEmpty()) {
                    faults.add(path + "." + name + ": field not declared in schema");
                }
                value(inner, field, path + "." + name, open);
            });
        } else if (value.isArray()) {
            items(value, schema, path, open);
        }
    }

    /** What was expected and what was found; empty if the value has the schema's type. */
    private static String mismatch(Schema schema, JsonNode value) {
        return switch (schema.type()) {
            case OBJECT, MAP -> value.isObject() ? "" : "map, got &{" + GoSyntax.plain(value) + "}";
            case ARRAY -> value.isArray() ? "" : "list, got &{" + GoSyntax.plain(value) + "}";
            case STRING -> {
                if (!schema.format().isEmpty() && !schema.format().equals("byte")) {
                    yield value.isValueNode() ? "" : "any scalar, got &{" + GoSyntax.plain(value) + "}";
                }
                yield value.isTextual()
                        ? ""
                        : "string, got &value.valueUnstructured{Value:" + GoSyntax.source(value) + "}";
            }
            case INTEGER, NUMBER -> value.isNumber() ? "" : "numeric (int or float), got " + GoSyntax.type(value);
            case BOOLEAN -> value.isBoolean() ? "" : "boolean, got &{" + GoSyntax.plain(value) + "}";
            case INT_OR_STRING, QUANTITY, ANY -> "";
        };
    }

    private void items(JsonNode list, Schema schema, String path, boolean open) {
        Set<String> seen = new HashSet<>();
        for (int position = 0; position < list.size(); position++) {
            JsonNode item = list.get(position);
            String fault = identityFault(schema, item);
            if (!fault.isEmpty()) {
                faults.add(path + ": element " + position + ": associative list " + fault);
                return;
            }
            String element = PathElements.item(schema, item, position);
            if (!seen.add(element) && !allowsDuplicates) {
                faults.add(path + ": duplicate entries for key " + PathElements.readable(element));
            }
            int before = faults.size();
            value(item, schema.items(), "", open);
            // Formatting a key requires parsing it, so do that only for errors.
            faults.subList(before, faults.size()).replaceAll(inner -> path + PathElements.readable(element) + inner);
        }
    }

    /** Returns why an item of an associative list has no valid key, or empty if it has one or needs none. */
    private static String identityFault(Schema list, JsonNode item) {
        return switch (list.listType()) {
            case ATOMIC -> "";
            case SET -> item.isNull()
                    ? "without keys has an element that's an explicit null"
                    : item.isContainerNode()
                            ? "without keys has an element that's a " + (item.isObject() ? "map" : "list") + " type"
                            : "";
            case MAP -> {
                if (!item.isObject()) {
                    yield "with keys may not have " + (item.isNull() ? "a null element" : "non-map elements");
                }
                String missing = PathElements.missingKey(list, item);
                yield missing == null
                        ? ""
                        : "with keys has an element that omits key field \"" + missing
                                + "\" (and doesn't have default value)";
            }
        };
    }
}
