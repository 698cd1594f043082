package dev.highlander.workloads.base.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;

/** Identifies a namespaced object. */
public record ObjectName(Class<? extends HasMetadata> type, String namespace, String name) {
    public static ObjectName of(HasMetadata object) {
        return new ObjectName(object.getClass(), object.getMetadata().getNamespace(), object.getMetadata().getName());
    }

    /** Not as the controlling owner: the fence does not check an object that one of Kubernetes' own controls. */
    public static OwnerReference referenceTo(HasMetadata owner) {
        return new OwnerReferenceBuilder().withApiVersion(HasMetadata.getApiVersion(owner.getClass()))
                .withKind(HasMetadata.getKind(owner.getClass())).withName(owner.getMetadata().getName())
                .withUid(owner.getMetadata().getUid()).build();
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
