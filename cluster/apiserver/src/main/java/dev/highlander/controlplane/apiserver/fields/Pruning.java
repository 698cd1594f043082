package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Removes the fields that a manager has dropped from its applied configuration, unless another manager owns them. */
final class Pruning {
    private final Schema schema;

    Pruning(Schema schema) {
        this.schema = schema;
    }

    /**
     * Returns the pruned object.
     *
     * @param merged the object with the new configuration merged in
     * @param managed all managers, including the applier's new fields
     * @param last the applier's previous fields
     */
    ObjectNode prune(ObjectNode merged, ManagedFields managed, FieldSet last) {
        FieldSet lastNamed = named(last, schema);
        ObjectNode without = remove(merged, lastNamed);
        FieldSet owned = FieldSet.EMPTY;
        for (ManagedFields.Entry entry : managed.entries()) {
            owned = owned.union(entry.fields());
        }
        FieldSet all = named(ObjectFields.of(merged, schema), schema);
        FieldSet kept = named(ObjectFields.of(without, schema), schema).union(named(owned, schema));
        ObjectNode withOwned = remove(merged, all.difference(kept));
        FieldSet remaining = named(ObjectFields.of(withOwned, schema), schema);
        return remove(merged, all.difference(remaining).intersection(lastNamed));
    }

    /** Extends the set with every declared field that is an ancestor of a member. */
    private static FieldSet named(FieldSet set, @Nullable Schema at) {
        FieldSet result = new FieldSet();
        fill(result, set, at);
        return result;
    }

    private static void fill(FieldSet result, FieldSet set, @Nullable Schema at) {
        if (set.isMember()) {
            result.makeMember();
        }
        set.children().forEach((element, below) -> {
            FieldSet target = result.descend(element);
            Schema inner = at == null ? null : at.items();
            if (PathElements.isField(element)) {
                String name = PathElements.fieldName(element);
                inner = Granularity.field(at, name);
                if (at != null && at.field(name) != null && !below.children().isEmpty()) {
                    target.makeMember();
                }
            }
            fill(target, below, inner);
        });
    }

    private ObjectNode remove(ObjectNode object, FieldSet doomed) {
        return (ObjectNode) remove(object, doomed, schema);
    }

    private JsonNode remove(JsonNode value, FieldSet doomed, @Nullable Schema at) {
        return switch (Granularity.of(at, value)) {
            case WHOLE -> value.deepCopy();
            case FIELDS -> fields(value, doomed, at);
            case ITEMS -> at == null ? value.deepCopy() : items(value, doomed, at);
        };
    }

    /**
     * As in Kubernetes, a container that loses all its children becomes null. Only custom resources distinguish that
     * from empty.
     */
    private JsonNode rest(JsonNode value, FieldSet doomed, @Nullable Schema at) {
        JsonNode rest = remove(value, doomed, at);
        return schema.custom() && rest.isContainerNode() && rest.isEmpty() ? NullNode.instance : rest;
    }

    private JsonNode fields(JsonNode value, FieldSet doomed, @Nullable Schema at) {
        if (!(value instanceof ObjectNode object)) {
            return value.deepCopy();
        }
        ObjectNode left = object.objectNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            FieldSet below = doomed.below(PathElements.field(entry.getKey()));
            if (below == null) {
                left.set(entry.getKey(), entry.getValue().deepCopy());
            } else if (!below.isMember()) {
                left.set(entry.getKey(), rest(entry.getValue(), below, Granularity.field(at, entry.getKey())));
            }
        }
        return left;
    }

    private JsonNode items(JsonNode value, FieldSet doomed, Schema at) {
        if (!(value instanceof ArrayNode list)) {
            return value.deepCopy();
        }
        ArrayNode left = list.arrayNode();
        int position = 0;
        for (JsonNode item : list) {
            FieldSet below = doomed.below(PathElements.item(at, item, position++));
            if (below == null) {
                left.add(item.deepCopy());
            } else if (!below.isMember()) {
                left.add(rest(item, below, at.items()));
            }
        }
        return left;
    }
}
