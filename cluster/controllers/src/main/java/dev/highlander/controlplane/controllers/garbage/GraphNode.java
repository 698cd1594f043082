package dev.highlander.controlplane.controllers.garbage;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.List;

/**
 * A node of the owner graph: the metadata that garbage collection needs.
 *
 * @param version the resourceVersion
 * @param owners the owner references
 * @param deleting whether it has a deletionTimestamp
 */
record GraphNode(String uid, ApiResource resource, NamespacedName name, String version, List<Owner> owners,
        List<String> finalizers,
        boolean deleting) {
    /** The finalizer of an object that waits for its dependents to be deleted. */
    static final String FOREGROUND = "foregroundDeletion";
    /** The finalizer of an object whose dependents are orphaned before it is deleted. */
    static final String ORPHAN = "orphan";

    /**
     * An owner reference.
     *
     * @param name the owner's name, in the dependent's namespace or cluster-scoped
     * @param blocks {@code blockOwnerDeletion}
     */
    record Owner(String apiVersion, String kind, String name, String uid, boolean controller, boolean blocks) {}

    static GraphNode of(ApiResource resource, HasMetadata object) {
        var meta = object.getMetadata();
        List<Owner> owners = requireNonNullElse(meta.getOwnerReferences(), List.<OwnerReference>of()).stream()
                .map(owner -> new Owner(owner.getApiVersion(), owner.getKind(), owner.getName(), owner.getUid(),
                        Boolean.TRUE.equals(owner.getController()), Boolean.TRUE.equals(owner.getBlockOwnerDeletion())))
                .toList();
        return new GraphNode(meta.getUid(), resource, NamespacedName.of(object),
                requireNonNullElse(meta.getResourceVersion(), ""), owners,
                List.copyOf(requireNonNullElse(meta.getFinalizers(), List.<String>of())),
                meta.getDeletionTimestamp() != null);
    }

    /** Whether the object is in foreground deletion. */
    boolean waitsForDependents() {
        return deleting && finalizers.contains(FOREGROUND);
    }

    /** Whether the object is being deleted with the Orphan policy. */
    boolean orphansDependents() {
        return deleting && finalizers.contains(ORPHAN);
    }

    /** Whether this object blocks the owner's foreground deletion. */
    boolean blocks(String ownerUid) {
        return owners.stream().anyMatch(owner -> owner.blocks() && owner.uid().equals(ownerUid));
    }

    /** Whether the fields that affect garbage collection are equal. */
    boolean sameAs(GraphNode other) {
        return owners.equals(other.owners) && finalizers.equals(other.finalizers) && deleting == other.deleting;
    }
}
