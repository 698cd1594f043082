package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.Storage;
import dev.highlander.controlplane.apiserver.kinds.rules.SelectableFields;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Revision;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Converts between JSON trees in a served version and stored documents in the storage version. */
public final class ObjectCodec {
    private ObjectCodec() {}

    /**
     * Encodes an object in its storage version, with its index for selectors.
     *
     * @param kind the object's kind
     * @param registry used to look up the storage version's kind
     */
    public static Document encode(ObjectNode object, Kind kind, Registry.Snapshot registry) {
        ObjectNode kept = kind.storage().toStorage().apply(StoredTemplates.withNullTimestamps(object, kind));
        Kind storageKind = storageKind(kind, registry);
        SplitObject split = SplitObject.encode(kept);
        return new Document(split.head(), split.tail(), index(kept, storageKind));
    }

    /** Decodes an entry into the kind's version, with its resourceVersion. */
    public static ObjectNode decode(Entry entry, Kind kind) {
        return decodeAt(entry, kind, entry.modified());
    }

    /** Like {@link #decode}, with the given revision as the resourceVersion. */
    public static ObjectNode decodeAt(Entry entry, Kind kind, Revision revision) {
        ObjectNode stored = Json.readObject(served(entry.bytesAt(revision), kind));
        return kind.storage().fromStorage().apply(stored);
    }

    /** What a dry run returns. A custom resource loses the fields that its storage version lacks. */
    static ObjectNode asIfStored(ObjectNode object, Kind kind) {
        return kind.custom() ? kind.storage().fromStorage().apply(kind.storage().toStorage().apply(object)) : object;
    }

    /** Decodes entries lazily. */
    public static Iterable<ObjectNode> decodeAll(List<Entry> entries, Kind kind) {
        return () -> new Decoding(entries, kind);
    }

    /** Decodes one entry at a time, or in batches if the converter may call a webhook. */
    private static final class Decoding implements Iterator<ObjectNode> {
        private static final int BATCH_SIZE = 500;

        private final List<Entry> entries;
        private final Kind kind;
        private Iterator<ObjectNode> ready = Collections.emptyIterator();
        private int next;

        Decoding(List<Entry> entries, Kind kind) {
            this.entries = entries;
            this.kind = kind;
        }

        @Override
        public boolean hasNext() {
            return ready.hasNext() || next < entries.size();
        }

        @Override
        public ObjectNode next() {
            if (ready.hasNext()) {
                return ready.next();
            }
            if (!(kind.storage().fromStorage() instanceof Storage.Together converter)) {
                return decode(entries.get(next++), kind);
            }
            List<ObjectNode> kept = new ArrayList<>();
            for (; next < entries.size() && kept.size() < BATCH_SIZE; next++) {
                kept.add(Json.readObject(entries.get(next).bytes()));
            }
            ready = converter.all(kept).iterator();
            return ready.next();
        }
    }

    /** Whether a kind's stored bytes can be {@linkplain #served served} without decoding. */
    public static boolean isKeptAsServed(Kind kind) {
        return kind.storage().isAsServed();
    }

    /** Removes from stored JSON, or from its tail, what is stored only for earlier releases. */
    public static byte[] served(byte[] stored, Kind kind) {
        return StoredTemplates.withoutNullTimestamps(stored, kind);
    }

    /** The kind in its storage version. */
    private static Kind storageKind(Kind kind, Registry.Snapshot registry) {
        if (kind.storage().groupVersion().equals(kind.groupVersion())) {
            return kind;
        }
        Kind kept = registry.find(kind.storage().groupVersion().group(), kind.storage().groupVersion().version(),
                kind.plural());
        return kept == null ? kind : kept;
    }

    private static Index index(ObjectNode object, Kind kind) {
        Metadata metadata = Metadata.of(object);
        Map<String, String> labels = new HashMap<>();
        for (Map.Entry<String, JsonNode> label : metadata.node().path("labels").properties()) {
            labels.put(label.getKey(), label.getValue().asText());
        }
        List<String> owners = new ArrayList<>();
        metadata.node().path("ownerReferences").forEach(owner -> owners.add(owner.path("uid").asText()));
        return new Index(metadata.uid(), labels, owners, fields(object, kind));
    }

    private static Map<String, String> fields(ObjectNode object, Kind kind) {
        if (kind.selectableFields().isEmpty()) {
            return Map.of();
        }
        Map<String, String> fields = HashMap.newHashMap(kind.selectableFields().size());
        for (String path : kind.selectableFields()) {
            String value = SelectableFields.value(object, path);
            if (!value.isEmpty()) {
                fields.put(path, value);
            }
        }
        return Collections.unmodifiableMap(fields);
    }
}
