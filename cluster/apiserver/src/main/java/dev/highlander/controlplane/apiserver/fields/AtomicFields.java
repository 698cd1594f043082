package dev.highlander.controlplane.apiserver.fields;

import dev.highlander.controlplane.apiserver.schema.Schema;
import org.jspecify.annotations.Nullable;

/** When a CRD makes a list or map atomic, whoever owned a part of it owns the whole. */
final class AtomicFields {
    private AtomicFields() {}

    /** The set with each atomic list or map in place of its parts. */
    static FieldSet collapse(FieldSet set, Schema schema) {
        FieldSet collapsed = new FieldSet();
        // Never the root, whatever the CRD says of it.
        fillChildren(collapsed, set, schema);
        return collapsed;
    }

    private static void fill(FieldSet result, FieldSet set, @Nullable Schema schema) {
        boolean atomic = schema != null && (schema.atomicMap()
                || (schema.type() == Schema.Type.ARRAY && schema.listType() == Schema.ListType.ATOMIC));
        if (set.isMember() || atomic) {
            result.makeMember();
        }
        if (!atomic) {
            fillChildren(result, set, schema);
        }
    }

    private static void fillChildren(FieldSet result, FieldSet set, @Nullable Schema schema) {
        Schema items = schema == null ? null : schema.items();
        set.children().forEach((element, below) -> fill(result.descend(element), below,
                PathElements.isField(element) ? Ownable.field(schema, PathElements.fieldName(element)) : items));
    }
}
