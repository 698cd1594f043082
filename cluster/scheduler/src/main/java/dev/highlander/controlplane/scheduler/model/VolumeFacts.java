package dev.highlander.controlplane.scheduler.model;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a PersistentVolume that affect scheduling.
 *
 * @param storageClass the storage class; empty if none
 * @param claim the {@code namespace/name} in its claimRef; empty if unreserved
 * @param claimUid the UID in its claimRef; empty matches any claim of that name
 * @param available whether it can be bound
 * @param volumeMode {@code Filesystem} or {@code Block}
 * @param size the capacity in bytes
 * @param nodes the required node affinity terms; null if all nodes can reach it
 */
public record VolumeFacts(String name, Map<String, String> labels, String storageClass, String claim, String claimUid,
        boolean available, Set<String> accessModes, String volumeMode, long size, @Nullable List<NodeQuery> nodes) {
    /** The zone and region labels, including their deprecated forms. */
    private static final Set<String> PLACES = Set.of("topology.kubernetes.io/zone", "topology.kubernetes.io/region",
            "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region");
    private static final String SEVERAL = "__";

    public static VolumeFacts of(PersistentVolume volume) {
        PersistentVolumeSpec spec = requireNonNullElse(volume.getSpec(), new PersistentVolumeSpec());
        ObjectReference claim = requireNonNullElse(spec.getClaimRef(), new ObjectReference());
        String phase = requireNonNullElse(
                requireNonNullElse(volume.getStatus(), new PersistentVolumeStatus()).getPhase(), "");
        var affinity = spec.getNodeAffinity();
        return new VolumeFacts(volume.getMetadata().getName(),
                Map.copyOf(requireNonNullElse(volume.getMetadata().getLabels(), Map.<String, String>of())),
                requireNonNullElse(spec.getStorageClassName(), ""),
                claim.getName() == null ? "" : claim.getNamespace() + "/" + claim.getName(),
                requireNonNullElse(claim.getUid(), ""),
                phase.equals("Available") && volume.getMetadata().getDeletionTimestamp() == null,
                Set.copyOf(requireNonNullElse(spec.getAccessModes(), List.<String>of())),
                requireNonNullElse(spec.getVolumeMode(), "Filesystem"),
                Resources.bytes(
                        requireNonNullElse(spec.getCapacity(), Map.<String, Quantity>of()).get("storage")),
                affinity == null || affinity.getRequired() == null ? null : NodeQuery.of(affinity.getRequired()));
    }

    /** Whether the node matches the volume's node affinity. */
    public boolean reachableFrom(NodeFacts node) {
        return nodes == null || NodeQuery.anyMatches(nodes, node);
    }

    /** Whether the volume's zone and region labels match the node's. A node without any such label matches. */
    public boolean inZoneOf(NodeFacts node) {
        if (PLACES.stream().noneMatch(node.labels()::containsKey)) {
            return true;
        }
        for (String place : PLACES) {
            String wanted = labels.get(place);
            if (wanted != null && !List.of(wanted.split(SEVERAL, -1)).contains(node.labels().get(place))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the volume's claimRef names this claim. */
    public boolean keptFor(ClaimFacts wanted) {
        return claim.equals(wanted.key()) && (claimUid.isEmpty() || claimUid.equals(wanted.uid()));
    }

    /** Whether the volume matches the claim, ignoring topology. */
    public boolean suits(ClaimFacts wanted) {
        return available && (claim.isEmpty() || keptFor(wanted)) && storageClass.equals(wanted.storageClass())
                && size >= wanted.size() && volumeMode.equals(wanted.volumeMode())
                && accessModes.containsAll(wanted.accessModes()) && wanted.volumes().matches(labels);
    }

    /** Returns a copy that is reserved for the claim. */
    VolumeFacts keptAs(ClaimFacts wanted) {
        return new VolumeFacts(name, labels, storageClass, wanted.key(), wanted.uid(), available, accessModes,
                volumeMode, size, nodes);
    }
}
