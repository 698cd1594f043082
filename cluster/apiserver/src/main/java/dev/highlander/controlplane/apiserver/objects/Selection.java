package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.rules.SelectableFields;
import dev.highlander.controlplane.apiserver.request.ListOptions;
import dev.highlander.controlplane.apiserver.selector.FieldSelector;
import dev.highlander.controlplane.apiserver.selector.LabelSelector;
import dev.highlander.controlplane.apiserver.selector.ShardSelector;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Range;
import org.jspecify.annotations.Nullable;

/**
 * Which entries a list or watch is about: a range of the store, and selectors over what is indexed.
 *
 * @param range where to look
 * @param labels which labels
 * @param fields which fields
 * @param shard which part of them by hash
 * @param converted the kind as which objects are read to look at their fields, or null if the index has the fields
 */
record Selection(Range range, LabelSelector labels, FieldSelector fields, ShardSelector shard,
        @Nullable Kind converted) {
    static Selection of(Kind kind, String namespace, ListOptions options) {
        String pinned = namespace.isEmpty() && kind.namespaced()
                ? options.fields().pinned("metadata.namespace")
                : namespace;
        Range range = kind.namespaced() && !pinned.isEmpty()
                ? Range.namespace(kind.storage().collection(), pinned)
                : Range.collection(kind.storage().collection());
        // Events are kept in the form of the core group, and so are what is selected by.
        FieldSelector fields = kind.group().equals("events.k8s.io")
                ? options.fields().renamed(SelectableFields::ofCoreEvent)
                : options.fields();
        // The index of a custom resource has the fields of the version and the definition that it was written under.
        boolean converted = kind.custom()
                && fields.terms().stream().anyMatch(term -> !term.field().startsWith("metadata."));
        return new Selection(range, options.labels(), fields, options.shard(), converted ? kind : null);
    }

    boolean selectsAll() {
        return labels.isEverything() && fields.isEverything() && shard.isEverything();
    }

    /** Whether an entry is selected; may call a conversion webhook. */
    boolean matches(Entry entry) {
        if (!mayMatch(entry)) {
            return false;
        }
        if (converted == null) {
            return true;
        }
        ObjectNode object = ObjectCodec.decode(entry, converted);
        return fields.matches(field -> SelectableFields.at(object, field));
    }

    /** Goes by the index alone, so that the store's threads may ask. */
    private boolean mayMatch(Entry entry) {
        return labels.matches(entry.document().index().labels())
                && (converted != null || fields.isEverything() || fields.matches(field -> value(entry, field)))
                && shard.matches(entry.document().index().uid(), entry.key().namespace());
    }

    /** Whether a change matters to whoever follows the selection: the object is in it, or was. */
    boolean concerns(Event change) {
        if (selectsAll()) {
            return true;
        }
        Entry current = change.current();
        Entry previous = change.previous();
        return (current != null && mayMatch(current)) || (previous != null && mayMatch(previous));
    }

    private static String value(Entry entry, String field) {
        return switch (field) {
            case "metadata.name" -> entry.key().name();
            case "metadata.namespace" -> entry.key().namespace();
            default -> entry.document().index().fields().getOrDefault(field, "");
        };
    }
}
