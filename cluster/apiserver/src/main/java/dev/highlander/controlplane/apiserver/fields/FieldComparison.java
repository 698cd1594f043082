package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ContainerNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the added, modified and removed fields between two versions of an object.
 *
 * <p>Newly added parents count as added fields too. An atomic value counts as one field, and two empty containers are
 * compared as values.
 */
final class FieldComparison {
    private final Cursor root = new Cursor(null, "");

    private FieldComparison() {}

    /**
     * The differences.
     *
     * @param added fields that only the new version has
     * @param modified fields with different values
     * @param removed fields that only the old version has
     */
    record Result(FieldSet added, FieldSet modified, FieldSet removed) {
        /** Returns the differences outside the given paths and their descendants. */
        Result without(FieldSet paths) {
            return new Result(added.recursiveDifference(paths), modified.recursiveDifference(paths),
                    removed.recursiveDifference(paths));
        }

        boolean isEmpty() {
            return added.isEmpty() && modified.isEmpty() && removed.isEmpty();
        }
    }

    static Result compare(ObjectNode before, ObjectNode after, Schema schema) {
        FieldComparison comparison = new FieldComparison();
        comparison.fields(before, after, schema, comparison.root);
        return new Result(comparison.root.set(Change.ADDED), comparison.root.set(Change.MODIFIED),
                comparison.root.set(Change.REMOVED));
    }

    /**
     * Collects everything that a comparison with the zero object depends on: node types, field names, list keys and
     * whether each value is the zero value.
     *
     * @param empty the zero object's value at this path, which is never a non-empty list
     */
    static void outline(@Nullable JsonNode empty, JsonNode value, @Nullable Schema schema, List<Object> marks) {
        marks.add(value.getNodeType());
        if (!(value instanceof ContainerNode<?>) || Granularity.of(schema, value) == Granularity.WHOLE) {
            if (empty != null) {
                marks.add(empty.equals(value));
            }
            return;
        }
        marks.add(value.size());
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            String name = field.getKey();
            marks.add(name);
            outline(empty == null ? null : empty.get(name), field.getValue(),
                    field.getValue() instanceof ContainerNode<?> ? Granularity.field(schema, name) : null, marks);
        }
        if (value instanceof ArrayNode items && schema != null) {
            for (int i = 0; i < items.size(); i++) {
                marks.add(PathElements.item(schema, items.get(i), i));
                outline(null, items.get(i), schema.items(), marks);
            }
        }
    }

    private enum Change {
        ADDED,
        MODIFIED,
        REMOVED
    }

    /** A path in the three result sets. Its node in each set is created only when a difference is found. */
    private static final class Cursor {
        private final @Nullable Cursor parent;
        private final String element;
        private @Nullable FieldSet added;
        private @Nullable FieldSet modified;
        private @Nullable FieldSet removed;

        Cursor(@Nullable Cursor parent, String element) {
            this.parent = parent;
            this.element = element;
        }

        FieldSet set(Change change) {
            FieldSet known = switch (change) {
                case ADDED -> added;
                case MODIFIED -> modified;
                case REMOVED -> removed;
            };
            return known != null ? known : enter(change);
        }

        private FieldSet enter(Change change) {
            FieldSet set = parent == null ? new FieldSet() : parent.set(change).descend(element);
            switch (change) {
                case ADDED -> added = set;
                case MODIFIED -> modified = set;
                case REMOVED -> removed = set;
            }
            return set;
        }

        void found(Change change) {
            set(change).makeMember();
        }
    }

    private void value(@Nullable JsonNode before, @Nullable JsonNode after, @Nullable Schema schema, Cursor at) {
        Granularity ownable = Granularity.of(schema, after != null && !after.isNull() ? after : before);
        if (mixed(before, after)) {
            at.found(Change.MODIFIED);
            // If either side is an object, its fields are added or removed too.
            fields(Granularity.of(schema, before) == Granularity.FIELDS ? before : null,
                    Granularity.of(schema, after) == Granularity.FIELDS ? after : null, schema, at);
            return;
        }
        if (ownable == Granularity.WHOLE || (isEmpty(before) && isEmpty(after))) {
            whole(before, after, at);
            return;
        }
        if (ownable == Granularity.FIELDS) {
            fields(before, after, schema, at);
        } else if (schema != null) {
            items(before, after, schema, at);
        }
        if (before == null) {
            at.found(Change.ADDED);
        } else if (after == null) {
            at.found(Change.REMOVED);
        }
    }

    private static boolean isEmpty(@Nullable JsonNode value) {
        return value == null || value.isNull() || (value.isContainerNode() && value.isEmpty());
    }

    /** Whether the values have different JSON types, and so cannot be compared recursively. */
    private static boolean mixed(@Nullable JsonNode before, @Nullable JsonNode after) {
        return before != null && after != null && !before.isNull() && !after.isNull()
                && before.getNodeType() != after.getNodeType();
    }

    private static void whole(@Nullable JsonNode before, @Nullable JsonNode after, Cursor at) {
        if (before == null) {
            at.found(Change.ADDED);
        } else if (after == null) {
            at.found(Change.REMOVED);
        } else if (!before.equals(after)) {
            at.found(Change.MODIFIED);
        }
    }

    private void fields(@Nullable JsonNode before, @Nullable JsonNode after, @Nullable Schema schema, Cursor at) {
        if (after != null) {
            for (Map.Entry<String, JsonNode> entry : after.properties()) {
                JsonNode old = before == null ? null : before.get(entry.getKey());
                JsonNode now = entry.getValue();
                if (old == null || isOpen(old) || !old.equals(now)) {
                    value(old, now, Granularity.field(schema, entry.getKey()),
                            new Cursor(at, PathElements.field(entry.getKey())));
                }
            }
        }
        if (before != null) {
            for (Map.Entry<String, JsonNode> entry : before.properties()) {
                if (after == null || after.get(entry.getKey()) == null) {
                    value(entry.getValue(), null, Granularity.field(schema, entry.getKey()),
                            new Cursor(at, PathElements.field(entry.getKey())));
                }
            }
        }
    }

    /** Containers skip the equality shortcut, which would compare their contents again at every level. */
    private static boolean isOpen(JsonNode value) {
        return value.isContainerNode();
    }

    private void items(@Nullable JsonNode before, @Nullable JsonNode after, Schema schema, Cursor at) {
        Map<String, List<JsonNode>> old = byElement(before, schema);
        Map<String, List<JsonNode>> now = byElement(after, schema);
        now.forEach(
                (element, items) -> item(old.getOrDefault(element, List.of()), items, schema, new Cursor(at, element)));
        old.forEach((element, items) -> {
            if (!now.containsKey(element)) {
                item(items, List.of(), schema, new Cursor(at, element));
            }
        });
    }

    /** Kubernetes lets some lists hold a key twice; such items are owned together. */
    private void item(List<JsonNode> before, List<JsonNode> after, Schema list, Cursor at) {
        if (before.size() <= 1 && after.size() <= 1) {
            value(first(before), first(after), list.items(), at);
        } else if (!before.equals(after)) {
            at.found(before.isEmpty() ? Change.ADDED : after.isEmpty() ? Change.REMOVED : Change.MODIFIED);
        }
    }

    private static @Nullable JsonNode first(List<JsonNode> items) {
        return items.isEmpty() ? null : items.getFirst();
    }

    private static Map<String, List<JsonNode>> byElement(@Nullable JsonNode list, Schema schema) {
        if (list == null || !list.isArray()) {
            return Map.of();
        }
        Map<String, List<JsonNode>> items = new LinkedHashMap<>();
        int position = 0;
        for (JsonNode item : list) {
            items.computeIfAbsent(PathElements.item(schema, item, position++), _ -> new ArrayList<>(1)).add(item);
        }
        return Collections.unmodifiableMap(items);
    }
}
