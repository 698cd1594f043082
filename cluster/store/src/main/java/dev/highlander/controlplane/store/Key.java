package dev.highlander.controlplane.store;

/**
 * The key of a document. Keys are ordered by collection, namespace and name, each by UTF-16 code unit, so a collection
 * and each of its namespaces are contiguous ranges.
 *
 * @param collection the resource, for example {@code pods} or {@code deployments.apps}; not empty
 * @param namespace the namespace, or empty for a cluster-scoped object
 * @param name the name; not empty
 */
public record Key(String collection, String namespace, String name) implements Comparable<Key> {
    public Key {
        if (collection.isEmpty() || name.isEmpty()) {
            throw new IllegalArgumentException(
                    "a key needs a collection and a name: '" + collection + "', '" + name + "'");
        }
    }

    @Override
    public int compareTo(Key other) {
        // Written by hand because tree lookups make this hot, and a comparator chain is not always inlined.
        int order = collection.compareTo(other.collection);
        if (order == 0) {
            order = namespace.compareTo(other.namespace);
        }
        return order != 0 ? order : name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return namespace.isEmpty() ? collection + "/" + name : collection + "/" + namespace + "/" + name;
    }
}
