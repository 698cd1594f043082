package dev.highlander.controlplane.store.tree;

import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import org.jspecify.annotations.Nullable;

/**
 * A boundary between two adjacent keys. A range is a pair of cuts, so it needs no sentinel keys.
 *
 * @param collection the collection
 * @param namespace the namespace, or null for a boundary of the whole collection
 * @param name the name, or null for a boundary of the whole namespace
 * @param behind true for the boundary after the named keys, false for the one before them
 */
public record Cut(String collection, @Nullable String namespace, @Nullable String name, boolean behind) {
    /** The cut before the first key of a range. */
    public static Cut before(Range range) {
        return new Cut(range.collection(), range.namespace(), null, false);
    }

    /** The cut after the last key of a range. */
    public static Cut behind(Range range) {
        return new Cut(range.collection(), range.namespace(), null, true);
    }

    /** The cut directly after a key. */
    public static Cut behind(Key key) {
        return new Cut(key.collection(), key.namespace(), key.name(), true);
    }

    /** Whether the key lies before this cut. */
    boolean follows(Key key) {
        int order = key.collection().compareTo(collection);
        if (order == 0 && namespace != null) {
            order = key.namespace().compareTo(namespace);
        }
        if (order == 0 && name != null) {
            order = key.name().compareTo(name);
        }
        return order < 0 || (order == 0 && behind);
    }
}
