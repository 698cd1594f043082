package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges an applied configuration into the live object. Atomic values are replaced, and granular ones are merged
 * recursively.
 */
final class AppliedMerge {
    /** The merged value; neither argument is changed. */
    JsonNode merge(@Nullable JsonNode live, JsonNode applied, @Nullable Schema schema) {
        if (applied.isNull() && live != null && !live.isEmpty() && Granularity.of(schema, live) != Granularity.WHOLE) {
            // A null specifies no child fields, so it changes none.
            return live.deepCopy();
        }
        if (live == null || live.isNull() || live.getNodeType() != applied.getNodeType()) {
            return applied.deepCopy();
        }
        return switch (Granularity.of(schema, applied)) {
            case WHOLE -> applied.deepCopy();
            case FIELDS -> fields(live, applied, schema);
            case ITEMS -> schema == null ? applied.deepCopy() : items((ArrayNode) live, (ArrayNode) applied, schema);
        };
    }

    private JsonNode fields(JsonNode live, JsonNode applied, @Nullable Schema schema) {
        ObjectNode merged = live.deepCopy();
        for (Map.Entry<String, JsonNode> entry : applied.properties()) {
            merged.set(entry.getKey(),
                    merge(live.get(entry.getKey()), entry.getValue(), Granularity.field(schema, entry.getKey())));
        }
        return merged;
    }

    /**
     * Merges an associative list. Items in both lists take the applied order. The others stay between their neighbours,
     * and the live order breaks ties.
     */
    private ArrayNode items(ArrayNode live, ArrayNode applied, Schema schema) {
        Map<String, JsonNode> ours = byElement(live, schema);
        Map<String, JsonNode> theirs = byElement(applied, schema);
        Deque<String> left = new ArrayDeque<>(ours.keySet());
        Deque<String> right = new ArrayDeque<>(theirs.keySet());
        Deque<String> shared = new ArrayDeque<>(theirs.keySet().stream().filter(ours::containsKey).toList());
        Set<String> done = new HashSet<>();
        ArrayNode merged = live.arrayNode();
        while (!left.isEmpty() || !right.isEmpty()) {
            String ofLive = left.peek();
            String ofApplied = right.peek();
            if (ofLive != null && (done.contains(ofLive) || isLaterShared(ofLive, ofApplied, theirs, shared))) {
                left.poll();
            } else if (ofLive != null && !theirs.containsKey(ofLive)) {
                left.poll();
                merged.add(copy(ours.get(ofLive)));
            } else if (ofApplied != null) {
                right.poll();
                done.add(ofApplied);
                shared.remove(ofApplied);
                JsonNode item = theirs.get(ofApplied);
                if (item != null) {
                    merged.add(merge(ours.get(ofApplied), item, schema.items()));
                }
            }
        }
        return merged;
    }

    /** Whether the live item also appears later in the applied list, and must be placed there. */
    private static boolean isLaterShared(String ofLive, @Nullable String ofApplied, Map<String, JsonNode> theirs,
            Deque<String> shared) {
        return ofApplied != null && theirs.containsKey(ofLive) && !ofLive.equals(ofApplied)
                && !ofLive.equals(shared.peek());
    }

    private static @Nullable JsonNode copy(@Nullable JsonNode item) {
        return item == null ? null : item.deepCopy();
    }

    private static Map<String, JsonNode> byElement(ArrayNode list, Schema schema) {
        Map<String, JsonNode> items = new LinkedHashMap<>();
        int position = 0;
        for (JsonNode item : list) {
            items.putIfAbsent(PathElements.item(schema, item, position++), item);
        }
        return items;
    }
}
