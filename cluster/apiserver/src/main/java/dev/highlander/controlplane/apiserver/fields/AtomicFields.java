package dev.highlander.controlplane.apiserver.fields;

import dev.highlander.controlplane.apiserver.schema.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Adapts managedFields after a CRD makes a list or map atomic: a manager of any part becomes a manager of the whole.
 */
final class AtomicFields {
    private AtomicFields() {}

    /** The set with each atomic list or map in place of its parts. */
    static FieldSet collapse(FieldSet set, Schema schema) {
        FieldSet collapsed = new FieldSet();
        // The root is never atomic, whatever the CRD says.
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
                PathElements.isField(element) ? Granularity.field(schema, PathElements.fieldName(element)) : items));
    }
}
