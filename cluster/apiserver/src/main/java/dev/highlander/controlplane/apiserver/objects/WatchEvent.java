package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Revision;
import org.jspecify.annotations.Nullable;

/**
 * An event for a watch client.
 *
 * @param type the event type, relative to the watch's selectors
 * @param entry the object; null for a bookmark
 * @param shownAt the resourceVersion of the object or bookmark
 */
public record WatchEvent(Type type, @Nullable Entry entry, Revision shownAt) {
    /** The type of a watch event. */
    public enum Type {
        /** The object was created or now matches the selectors. */
        ADDED,
        /** The object was updated. */
        MODIFIED,
        /** The object was deleted or no longer matches the selectors. */
        DELETED,
        /** All events up to this revision have been sent. */
        BOOKMARK,
        /** The bookmark that ends the initial events of {@code sendInitialEvents}. */
        INITIAL_EVENTS_END
    }
}
