package dev.highlander.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** All objects that an operator knows, regardless of their assignment. Usually this is an informer's cache. */
public interface Keys {
    /** Returns the objects as currently known. */
    Stream<? extends HasMetadata> all();

    /**
     * Called when objects are assigned to this replica, which should reconcile each soon. Must not block. It is called
     * again if it throws.
     *
     * @param gained selects those objects
     */
    void gained(Predicate<HasMetadata> gained);
}
