package dev.highlander.reconcile;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * The namespace and name of an object.
 *
 * @param namespace the namespace; empty for a cluster-scoped object
 * @param name the name, never empty
 */
public record NamespacedName(String namespace, String name) implements Comparable<NamespacedName> {
    public NamespacedName {
        if (name.isEmpty()) {
            throw new IllegalArgumentException(
                    "name is empty (namespace '" + namespace + "'); expected an object's name");
        }
    }

    /** Returns the name of an object in a namespace. */
    public static NamespacedName of(String namespace, String name) {
        return new NamespacedName(namespace, name);
    }

    /** Returns the name of {@code object}, which must have one. */
    public static NamespacedName of(HasMetadata object) {
        return new NamespacedName(requireNonNullElse(object.getMetadata().getNamespace(), ""),
                object.getMetadata().getName());
    }

    @Override
    public int compareTo(NamespacedName other) {
        int byNamespace = namespace.compareTo(other.namespace);
        return byNamespace != 0 ? byNamespace : name.compareTo(other.name);
    }

    /** Returns {@code namespace/name}, or only the name of a cluster-scoped object. */
    @Override
    public String toString() {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }
}
