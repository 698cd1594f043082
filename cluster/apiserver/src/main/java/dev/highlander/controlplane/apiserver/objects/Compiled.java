package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Caches a parsed form of each object in a collection, ordered by name. Changed objects are recompiled on access, so
 * changes apply from the next request on.
 *
 * @param <T> the compiled form
 */
public final class Compiled<T> {
    private final Store store;
    private final Range range;
    private final Function<ObjectNode, T> compiler;
    private volatile Known<T> known = new Known<>(List.of(), List.of());

    /** The values of these entries, in their order. */
    private record Known<T>(List<Entry> entries, List<T> values) {}

    /**
     * Creates a cache for a cluster-scoped collection.
     *
     * @param collection for example {@code validatingadmissionpolicies.admissionregistration.k8s.io}
     * @param compiler compiles one object; must not throw
     */
    public Compiled(Store store, String collection, Function<ObjectNode, T> compiler) {
        this.store = store;
        this.range = Range.collection(collection);
        this.compiler = compiler;
    }

    /** Returns the compiled form of all current objects. */
    public List<T> now() {
        Iterator<Entry> present = store.view().range(range).iterator();
        if (!present.hasNext()) {
            return List.of();
        }
        List<Entry> entries = new ArrayList<>();
        present.forEachRemaining(entries::add);
        Known<T> last = known;
        if (!same(entries, last.entries)) {
            last = compile(entries, last);
            known = last;
        }
        return last.values;
    }

    // Entries are immutable, so the same instance means the same revision.
    @SuppressWarnings("ReferenceEquality")
    private static boolean same(List<Entry> one, List<Entry> other) {
        if (one.size() != other.size()) {
            return false;
        }
        for (int i = 0; i < one.size(); i++) {
            if (one.get(i) != other.get(i)) {
                return false;
            }
        }
        return true;
    }

    private Known<T> compile(List<Entry> entries, Known<T> last) {
        Map<Entry, T> before = new HashMap<>();
        for (int i = 0; i < last.entries.size(); i++) {
            before.put(last.entries.get(i), last.values.get(i));
        }
        List<T> values = new ArrayList<>();
        for (Entry entry : entries) {
            T value = before.get(entry);
            values.add(value == null ? compiler.apply(Json.readObject(entry.bytes())) : value);
        }
        return new Known<>(entries, List.copyOf(values));
    }
}
