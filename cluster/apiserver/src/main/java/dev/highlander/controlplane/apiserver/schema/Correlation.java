package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Correlates a value in an updated custom resource with its old value, for validation ratcheting (KEP-4008) and
 * transition rules. Not thread-safe.
 *
 * <p>Declared fields and map entries are correlated by name, and items of a {@code map} list by their keys. Other items
 * and undeclared fields are uncorrelatable, and an object with an undeclared field never counts as unchanged.
 */
public final class Correlation {
    private final Schema schema;
    private final JsonNode value;
    private final @Nullable JsonNode old;
    private @Nullable Map<List<JsonNode>, JsonNode> oldItems;
    private @Nullable Boolean unchanged;

    /** Pairs a value with the old one, which is null if there is none. */
    public Correlation(Schema schema, JsonNode value, @Nullable JsonNode old) {
        this.schema = schema;
        this.value = value;
        this.old = old;
    }

    /** The schema of the value. */
    public Schema schema() {
        return schema;
    }

    /** The new value. */
    public JsonNode value() {
        return value;
    }

    /** The correlated old value, or null. */
    public @Nullable JsonNode old() {
        return old;
    }

    /** Descends into a field or map entry with the schema {@code inner}. */
    public Correlation field(String name, Schema inner) {
        return new Correlation(inner, value.path(name), old == null ? null : old.get(name));
    }

    /** Descends into a list item with the schema {@code inner}. */
    public Correlation item(int index, Schema inner) {
        JsonNode item = value.path(index);
        return new Correlation(inner, item, item.isObject() ? oldItems().get(keys(schema, item)) : null);
    }

    /** Whether the value equals its correlated old value, ignoring the order of {@code map} lists. */
    public boolean isUnchanged() {
        if (unchanged == null) {
            unchanged = old != null && compare(old);
        }
        return unchanged;
    }

    /** Whether the CRD has a schema for a value, which it need not for metadata or under {@code additionalProperties: true}. */
    public static boolean isDeclared(Schema schema) {
        return schema.custom() && (schema.type() != Schema.Type.ANY || schema.preservesUnknown());
    }

    /** The key values of an item in a {@code map} list. */
    private static List<JsonNode> keys(Schema list, JsonNode item) {
        return list.listKeys().stream().map(item::path).toList();
    }

    private boolean compare(JsonNode before) {
        if (value.size() != before.size() || value.getNodeType() != before.getNodeType()) {
            return false;
        }
        if (value.isObject()) {
            return value.propertyStream().map(Map.Entry::getKey).allMatch(name -> {
                Schema inner = schema.field(name) != null ? schema.field(name) : schema.values();
                return inner != null && isDeclared(inner) && field(name, inner).isUnchanged();
            });
        }
        Schema items = schema.items();
        if (!value.isArray() || items == null || schema.listType() != Schema.ListType.MAP) {
            return value.equals(before);
        }
        for (int i = 0; i < value.size(); i++) {
            if (!item(i, items).isUnchanged()) {
                return false;
            }
        }
        return true;
    }

    private Map<List<JsonNode>, JsonNode> oldItems() {
        if (old == null || !old.isArray() || schema.listType() != Schema.ListType.MAP) {
            return Map.of();
        }
        if (oldItems == null) {
            oldItems = new HashMap<>();
            for (JsonNode item : old) {
                oldItems.putIfAbsent(keys(schema, item), item);
            }
        }
        return oldItems;
    }
}
