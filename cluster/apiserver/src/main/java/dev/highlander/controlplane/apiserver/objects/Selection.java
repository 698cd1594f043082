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
 * The key range and the selectors of a list or watch.
 *
 * @param range the keys to scan
 * @param labels the label selector
 * @param fields the field selector
 * @param shard the hash range selector
 * @param converted the kind to decode objects into for the field selector, or null if the index suffices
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
        // Events are stored and indexed with the core group's field names.
        FieldSelector fields = kind.group().equals("events.k8s.io")
                ? options.fields().renamed(SelectableFields::ofCoreEvent)
                : options.fields();
        // A custom resource's index reflects the version and CRD that it was written with, so it may be out of date.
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

    /** A prefilter that uses only the index, so that it can run on the store's threads. */
    private boolean mayMatch(Entry entry) {
        return labels.matches(entry.document().index().labels())
                && (converted != null || fields.isEverything() || fields.matches(field -> value(entry, field)))
                && shard.matches(entry.document().index().uid(), entry.key().namespace());
    }

    /** Whether the object may match the selection before or after the change. */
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
