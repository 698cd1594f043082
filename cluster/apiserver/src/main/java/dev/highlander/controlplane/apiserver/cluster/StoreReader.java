package dev.highlander.controlplane.apiserver.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ClusterReader} over the store, with a small cache of parsed objects. Nearly every creation reads the same
 * few: its Namespace, its ServiceAccount and the PriorityClasses.
 */
public final class StoreReader implements ClusterReader {
    /** A power of two. */
    private static final int CACHE_SLOTS = 256;

    private record Parsed(Entry entry, ObjectNode tree) {}

    private final Store store;
    private final AtomicReferenceArray<Parsed> kept = new AtomicReferenceArray<>(CACHE_SLOTS);
    /** The last results of each function, by the identity of entries; the inner maps are never changed. */
    private final Map<Function<ObjectNode, ?>, Map<Entry, ?>> summaries = new ConcurrentHashMap<>();

    public StoreReader(Store store) {
        this.store = store;
    }

    @Override
    public @Nullable ObjectNode get(String collection, String namespace, String name) {
        Entry entry = name.isEmpty() ? null : store.view().get(new Key(collection, namespace, name));
        return entry == null ? null : parsed(entry);
    }

    @Override
    public List<ObjectNode> list(String collection, String namespace) {
        Range range = namespace.isEmpty() ? Range.collection(collection) : Range.namespace(collection, namespace);
        List<ObjectNode> objects = new ArrayList<>();
        for (Entry entry : store.view().range(range)) {
            objects.add(parsed(entry));
        }
        return objects;
    }

    @Override
    @SuppressWarnings("unchecked") // what is cached under a function is what it returned
    public <T> List<T> summaries(String collection, Function<ObjectNode, T> summary) {
        Map<Entry, T> before = (Map<Entry, T>) summaries.getOrDefault(summary, new IdentityHashMap<>());
        IdentityHashMap<Entry, T> now = new IdentityHashMap<>(before.size());
        for (Entry entry : store.view().range(Range.collection(collection))) {
            T known = before.get(entry);
            now.put(entry, known != null ? known : summary.apply(Json.readObject(entry.bytes())));
        }
        summaries.put(summary, now);
        return List.copyOf(now.values());
    }

    @Override
    public List<ObjectNode> named(String collection, String prefix) {
        List<ObjectNode> objects = new ArrayList<>();
        for (Entry entry : store.view().range(Range.collection(collection))) {
            if (entry.key().name().startsWith(prefix)) {
                objects.add(parsed(entry));
            }
        }
        return objects;
    }

    // Entries are immutable, so the same instance means the same revision.
    @SuppressWarnings("ReferenceEquality")
    private ObjectNode parsed(Entry entry) {
        int hash = entry.key().hashCode();
        int slot = (hash ^ (hash >>> 16)) & (CACHE_SLOTS - 1);
        Parsed found = kept.get(slot);
        if (found != null && found.entry() == entry) {
            return found.tree();
        }
        ObjectNode tree = Json.readObject(entry.bytes());
        kept.set(slot, new Parsed(entry, tree));
        return tree;
    }
}
