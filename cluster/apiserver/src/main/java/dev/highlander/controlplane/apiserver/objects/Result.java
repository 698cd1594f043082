package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.store.Entry;
import org.jspecify.annotations.Nullable;

/** The result of a write. */
public sealed interface Result {
    /**
     * The stored object.
     *
     * @param entry its entry
     * @param created whether this write created it
     */
    record Stored(Entry entry, boolean created) implements Result {}

    /**
     * An object that is not stored, because this was a dry run or it was just deleted.
     *
     * @param object the object
     * @param created whether this write would have created it
     */
    record Shown(ObjectNode object, boolean created) implements Result {}

    /**
     * A deletion whose response is a Status instead of the object.
     *
     * @param name the object's name
     * @param uid its UID
     */
    record Gone(String name, @Nullable String uid) implements Result {}
}
