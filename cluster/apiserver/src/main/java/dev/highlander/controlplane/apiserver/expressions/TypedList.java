package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A custom resource's list as a CEL value, with lazily converted items. For the list types {@code set} and {@code map},
 * equality ignores order and concatenation merges.
 */
final class TypedList extends AbstractList<Object> {
    private final List<JsonNode> items;
    private final Schema schema;

    TypedList(List<JsonNode> items, Schema schema) {
        this.items = items;
        this.schema = schema;
    }

    boolean isOrdered() {
        return schema.listType() == Schema.ListType.ATOMIC;
    }

    /** Compares a {@code set} or {@code map} list, ignoring order. */
    boolean hasSameItemsAs(List<?> other) {
        if (size() != other.size()) {
            return false;
        }
        Map<Object, Object> byIdentity = new HashMap<>();
        forEach(item -> byIdentity.put(identity(item), item));
        return other.stream().allMatch(item -> {
            Object own = byIdentity.get(identity(item));
            return own != null && Operators.equal(own, item);
        });
    }

    /**
     * Concatenates a {@code set} or {@code map} list: each item of {@code other} replaces the one with its key, or is
     * appended.
     */
    List<Object> merged(List<?> other) {
        List<Object> merged = new ArrayList<>(this);
        Map<Object, Integer> places = new HashMap<>();
        for (int i = 0; i < merged.size(); i++) {
            places.put(identity(merged.get(i)), i);
        }
        for (Object item : other) {
            Integer place = places.putIfAbsent(identity(item), merged.size());
            if (place == null) {
                merged.add(item);
            } else {
                merged.set(place, item);
            }
        }
        return merged;
    }

    @Override
    public Object get(int index) {
        return TypedValues.of(items.get(index), schema.items());
    }

    @Override
    public int size() {
        return items.size();
    }

    private Object identity(Object item) {
        return schema.listType() == Schema.ListType.MAP && item instanceof Map<?, ?> fields
                ? schema.listKeys().stream().map(key -> Optional.ofNullable(fields.get(PropertyNames.escape(key))))
                        .toList()
                : item;
    }
}
