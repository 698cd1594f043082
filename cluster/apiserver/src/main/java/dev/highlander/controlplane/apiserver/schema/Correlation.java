package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value of an updated custom resource, paired with the value that it replaces. Ratcheting forgives the errors of an unchanged
 * value, and transition rules read the old one (KEP-4008).
 *
 * <p>Declared fields and map entries are paired by name, and the items of a map list by their keys. Other items and undeclared
 * fields have no partner, and an object that holds an undeclared field never counts as unchanged. Not for several threads.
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

    /** The old value, or null if there is no partner. */
    public @Nullable JsonNode old() {
        return old;
    }

    /** A field or map entry of the value, which has this schema. */
    public Correlation field(String name, Schema inner) {
        return new Correlation(inner, value.path(name), old == null ? null : old.get(name));
    }

    /** An item of the value, which has this schema. */
    public Correlation item(int index, Schema inner) {
        JsonNode item = value.path(index);
        return new Correlation(inner, item, item.isObject() ? oldItems().get(keys(schema, item)) : null);
    }

    /** Whether the value has a partner and equals it. The order of a map list does not count. */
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

    /** What identifies an item of a map list. */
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
