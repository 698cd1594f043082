package dev.highlander.workloads.internal.cache;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** Identifies a namespaced object. */
public record ObjectName(Class<? extends HasMetadata> type, String namespace, String name) {
    public static ObjectName of(HasMetadata object) {
        return new ObjectName(object.getClass(), object.getMetadata().getNamespace(), object.getMetadata().getName());
    }

    /** The path of its collection on the API server. */
    public String collection() {
        String version = HasMetadata.getApiVersion(type);
        return (version.contains("/") ? "/apis/" : "/api/") + version + "/namespaces/" + namespace + "/"
                + HasMetadata.getPlural(type);
    }

    public String path() {
        return collection() + "/" + name;
    }

    @Override
    public String toString() {
        return HasMetadata.getKind(type) + " " + namespace + "/" + name;
    }
}
