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
 * Everything about a persistent volume that bears on which pods may use it where.
 *
 * @param name its name
 * @param labels its labels
 * @param storageClass its class, empty when it has none
 * @param claim the claim it is kept for, {@code namespace/name}; empty when it is free
 * @param claimUid that claim's identity; empty when any claim of the name will do
 * @param available whether it is ready to be bound
 * @param accessModes how it can be mounted
 * @param volumeMode {@code Filesystem} or {@code Block}
 * @param size its capacity in bytes
 * @param nodes the terms of which a node must satisfy one to reach it; null when all nodes do
 */
public record VolumeFacts(String name, Map<String, String> labels, String storageClass, String claim, String claimUid,
        boolean available, Set<String> accessModes, String volumeMode, long size, @Nullable List<NodeQuery> nodes) {
    /** The labels that say where a volume lies, with their older forms. */
    private static final Set<String> PLACES = Set.of("topology.kubernetes.io/zone", "topology.kubernetes.io/region",
            "failure-domain.beta.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/region");
    private static final String SEVERAL = "__";

    /** Reads a volume as the API server holds it. */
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

    /** Whether the node can reach it. */
    public boolean reachableFrom(NodeFacts node) {
        return nodes == null || NodeQuery.anyMatches(nodes, node);
    }

    /** Whether it lies in the node's zone and region, as far as both have labels that say so. */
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

    /** Whether it is kept for this claim. */
    public boolean keptFor(ClaimFacts wanted) {
        return claim.equals(wanted.key()) && (claimUid.isEmpty() || claimUid.equals(wanted.uid()));
    }

    /** Whether the claim could be bound to it, wherever its pod runs. */
    public boolean suits(ClaimFacts wanted) {
        return available && (claim.isEmpty() || keptFor(wanted)) && storageClass.equals(wanted.storageClass())
                && size >= wanted.size() && volumeMode.equals(wanted.volumeMode())
                && accessModes.containsAll(wanted.accessModes()) && wanted.volumes().matches(labels);
    }

    /** The same volume, kept for a claim. */
    VolumeFacts keptAs(ClaimFacts wanted) {
        return new VolumeFacts(name, labels, storageClass, wanted.key(), wanted.uid(), available, accessModes,
                volumeMode, size, nodes);
    }
}
