package dev.highlander.controlplane.apiserver.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Read-only access to the current objects, for admission and authorization. The returned trees may be shared and must
 * not be modified.
 */
public interface ClusterReader {
    /**
     * Returns an object in its storage version, or null if it does not exist.
     *
     * @param collection for example {@code namespaces} or {@code priorityclasses.scheduling.k8s.io}
     * @param namespace the namespace; empty for cluster-scoped objects
     */
    @Nullable
    ObjectNode get(String collection, String namespace, String name);

    /** Lists a collection's objects in their storage version. An empty namespace means all namespaces. */
    List<ObjectNode> list(String collection, String namespace);

    /**
     * Applies a function to each object of a collection. Results may be cached for unchanged objects.
     *
     * @param summary a pure function; keep it in a constant, because the instance is the cache key
     */
    default <T> List<T> summaries(String collection, Function<ObjectNode, T> summary) {
        return list(collection, "").stream().map(summary).toList();
    }

    /** Lists the objects in all namespaces whose names start with the prefix, without parsing the others. */
    List<ObjectNode> named(String collection, String prefix);
}
