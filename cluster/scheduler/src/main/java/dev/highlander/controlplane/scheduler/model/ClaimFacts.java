package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The fields of a PersistentVolumeClaim that affect scheduling.
 *
 * @param key {@code namespace/name}
 * @param podUid the owning pod of an ephemeral claim; otherwise empty
 * @param storageClass the storage class; empty if none
 * @param volume {@code spec.volumeName}; empty if unset
 * @param bound whether the binding is complete
 * @param lost whether the bound volume no longer exists
 * @param terminating whether the claim is being deleted
 * @param selectedNode the {@link #SELECTED_NODE} annotation; empty if unset
 * @param volumeMode {@code Filesystem} or {@code Block}
 * @param size the requested storage, in bytes
 * @param volumes the label selector for volumes
 */
public record ClaimFacts(String key, String uid, String podUid, String storageClass, String volume, boolean bound,
        boolean lost, boolean terminating, String selectedNode, Set<String> accessModes, String volumeMode, long size,
        LabelQuery volumes) {
    /** The annotation with which the scheduler tells the provisioner which node a volume is for. */
    public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    private static final String ONE_POD = "ReadWriteOncePod";

    public static ClaimFacts of(PersistentVolumeClaim claim) {
        ObjectMeta metadata = claim.getMetadata();
        PersistentVolumeClaimSpec spec = requireNonNullElse(claim.getSpec(), new PersistentVolumeClaimSpec());
        Map<String, String> annotations = requireNonNullElse(metadata.getAnnotations(), Map.<String, String>of());
        String phase = requireNonNullElse(
                requireNonNullElse(claim.getStatus(), new PersistentVolumeClaimStatus()).getPhase(), "");
        String volume = requireNonNullElse(spec.getVolumeName(), "");
        Map<String, Quantity> requests = spec.getResources() == null
                ? Map.of()
                : requireNonNullElse(spec.getResources().getRequests(), Map.<String, Quantity>of());
        return new ClaimFacts(NamespacedName.of(claim).toString(), requireNonNullElse(metadata.getUid(), ""),
                podUid(metadata),
                requireNonNullElse(annotations.get("volume.beta.kubernetes.io/storage-class"),
                        requireNonNullElse(spec.getStorageClassName(), "")),
                volume,
                !volume.isEmpty()
                        && (annotations.containsKey("pv.kubernetes.io/bind-completed") || phase.equals("Bound")),
                phase.equals("Lost"), metadata.getDeletionTimestamp() != null,
                requireNonNullElse(annotations.get(SELECTED_NODE), ""),
                Set.copyOf(requireNonNullElse(spec.getAccessModes(), List.<String>of())),
                requireNonNullElse(spec.getVolumeMode(), "Filesystem"), Resources.bytes(requests.get("storage")),
                spec.getSelector() == null ? LabelQuery.EVERYTHING : LabelQuery.of(spec.getSelector()));
    }

    /** Whether the access modes include ReadWriteOncePod. */
    public boolean forOnePod() {
        return accessModes.contains(ONE_POD);
    }

    /** The same claim with its node selected. */
    ClaimFacts wantedOn(String node) {
        return new ClaimFacts(key, uid, podUid, storageClass, volume, bound, lost, terminating, node, accessModes,
                volumeMode, size, volumes);
    }

    private static String podUid(ObjectMeta metadata) {
        return requireNonNullElse(metadata.getOwnerReferences(), List.<OwnerReference>of()).stream()
                .filter(owner -> "Pod".equals(owner.getKind()) && Boolean.TRUE.equals(owner.getController()))
                .map(OwnerReference::getUid).findFirst().orElse("");
    }
}
