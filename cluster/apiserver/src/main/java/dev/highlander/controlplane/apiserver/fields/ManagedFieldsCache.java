package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.FrozenObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Caches the managedFields of new objects by their shape (the outline). Objects are often created in series that differ
 * only in values, such as the pods of a ReplicaSet. Thread-safe.
 */
public final class ManagedFieldsCache {
    /** The number of slots in the direct-mapped cache; a power of two. */
    private static final int CACHE_SLOTS = 64;
    /**
     * The longest outline to cache, at about three elements per field. Larger objects are rare and not worth the
     * memory.
     */
    private static final int LARGEST = 1_500;

    private final AtomicReferenceArray<Known> kept = new AtomicReferenceArray<>(CACHE_SLOTS);

    /**
     * A cache slot. Its fields are set only when the outline occurs a second time, so unique shapes are never frozen.
     */
    private record Known(List<Object> outline, @Nullable FrozenObject fields) {}

    /**
     * Equivalent to {@link FieldOwnership#update} for a new object, but the resulting {@code fieldsV1} may be shared.
     */
    public void record(FieldOwnership ownership, ObjectNode object, Owner owner, String time) {
        ObjectNode metadata = object.withObjectProperty("metadata");
        List<Object> outline = ownership.outline(object);
        if (metadata.has("managedFields") || outline.size() > LARGEST || !ownership.canTrack(object)) {
            ownership.update(null, object, owner, time);
            return;
        }
        int place = outline.hashCode() & (CACHE_SLOTS - 1);
        Known known = kept.get(place);
        boolean again = known != null && known.outline.equals(outline);
        if (known != null && again && known.fields != null) {
            metadata.putArray("managedFields").add(ManagedFields.json(owner, time, known.fields));
            return;
        }
        ownership.update(null, object, owner, time);
        JsonNode fields = metadata.path("managedFields").path(0).path("fieldsV1");
        kept.set(place, new Known(outline, again && fields instanceof ObjectNode tree ? new FrozenObject(tree) : null));
    }
}
