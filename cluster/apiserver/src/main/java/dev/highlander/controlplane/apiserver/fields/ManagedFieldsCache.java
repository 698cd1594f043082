package dev.highlander.controlplane.apiserver.fields;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.FrozenObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Records who owns the fields of new objects. These come in series, such as the pods of a set, which differ in values and not in their outline:
 * what {@link FieldOwnership} has worked out for an outline that comes again is kept. Thread-safe.
 */
public final class ManagedFieldsCache {
    /** A power of two. An outline takes the place of another with the same last bits of its hash. */
    private static final int KEPT = 64;
    /** Marks of an outline, about three for a field: larger objects are rare, and not worth their memory. */
    private static final int LARGEST = 1_500;

    private final AtomicReferenceArray<Known> kept = new AtomicReferenceArray<>(KEPT);

    /** With fields from the second sight on: what never comes again is not frozen. */
    private record Known(List<Object> outline, @Nullable FrozenObject fields) {}

    /** Does to a new object what {@link FieldOwnership#update} does; its {@code fieldsV1} may then be shared with others. */
    public void record(FieldOwnership ownership, ObjectNode object, Owner owner, String time) {
        ObjectNode metadata = object.withObjectProperty("metadata");
        List<Object> outline = ownership.outline(object);
        if (metadata.has("managedFields") || outline.size() > LARGEST || !ownership.canTrack(object)) {
            ownership.update(null, object, owner, time);
            return;
        }
        int place = outline.hashCode() & (KEPT - 1);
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
