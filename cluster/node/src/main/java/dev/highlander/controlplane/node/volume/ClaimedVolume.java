package dev.highlander.controlplane.node.volume;

import dev.highlander.controlplane.node.env.References;
import dev.highlander.reconcile.select.NodeTerms;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Optional;

/** Resolves pod volumes that refer to a PersistentVolumeClaim. */
public final class ClaimedVolume {
    private ClaimedVolume() {}

    /** The name of the volume's claim; empty for other volume types. */
    public static Optional<String> claimOf(Pod pod, Volume volume) {
        if (volume.getPersistentVolumeClaim() != null) {
            return Optional.of(volume.getPersistentVolumeClaim().getClaimName());
        }
        return volume.getEphemeral() == null
                ? Optional.empty()
                : Optional.of(pod.getMetadata().getName() + "-" + volume.getName());
    }

    /** Whether the pod's volume source is read-only, which applies to all its mounts. */
    static boolean isReadOnly(Pod pod, String name) {
        return pod.getSpec().getVolumes().stream()
                .anyMatch(volume -> volume.getName().equals(name) && volume.getPersistentVolumeClaim() != null
                        && Boolean.TRUE.equals(volume.getPersistentVolumeClaim().getReadOnly()));
    }

    /**
     * Finds the PersistentVolume bound to the claim.
     *
     * @return a {@code hostPath} or {@code local} volume
     * @throws VolumeUnavailable if the claim is unbound, or the pod cannot use the volume on this node
     */
    static PersistentVolume find(Pod pod, Volume volume, References references) throws VolumeUnavailable {
        String name = claimOf(pod, volume).orElseThrow();
        String namespace = pod.getMetadata().getNamespace();
        PersistentVolumeClaim claim = references.claim(namespace, name)
                .orElseThrow(() -> unavailable(volume, "persistentvolumeclaim \"" + name + "\" not found"));
        if (volume.getEphemeral() != null && !belongs(claim, pod)) {
            throw unavailable(volume, "persistentvolumeclaim \"" + name + "\" was not created for this pod");
        }
        // A running pod keeps its volume, but no pod may start on a claim that is being deleted.
        boolean runs = pod.getStatus() != null && "Running".equals(pod.getStatus().getPhase());
        if (claim.getMetadata().getDeletionTimestamp() != null && !runs) {
            throw unavailable(volume, "persistentvolumeclaim \"" + name + "\" is being deleted");
        }
        String bound = claim.getSpec().getVolumeName();
        if (bound == null || claim.getStatus() == null || !"Bound".equals(claim.getStatus().getPhase())) {
            throw unavailable(volume, "persistentvolumeclaim \"" + name + "\" is not bound");
        }
        PersistentVolume found = references.volume(bound)
                .orElseThrow(() -> unavailable(volume, "persistentvolume \"" + bound + "\" not found"));
        var owner = found.getSpec().getClaimRef();
        if (owner == null || !claim.getMetadata().getUid().equals(owner.getUid())) {
            throw unavailable(volume, "persistentvolume \"" + bound + "\" belongs to another claim");
        }
        if (found.getSpec().getHostPath() == null && found.getSpec().getLocal() == null) {
            throw unavailable(volume, "persistentvolume \"" + bound + "\" is neither hostPath nor local, which are "
                    + "the types that this node supports");
        }
        if (!isHere(found, pod, references)) {
            throw unavailable(volume, "persistentvolume \"" + bound + "\" cannot be used on node "
                    + pod.getSpec().getNodeName() + ": its node affinity does not match");
        }
        return found;
    }

    private static boolean belongs(PersistentVolumeClaim claim, Pod pod) {
        List<OwnerReference> owners = claim.getMetadata().getOwnerReferences();
        return owners != null && owners.stream().anyMatch(one -> pod.getMetadata().getUid().equals(one.getUid()));
    }

    private static boolean isHere(PersistentVolume volume, Pod pod, References references) {
        var affinity = volume.getSpec().getNodeAffinity();
        if (affinity == null || affinity.getRequired() == null) {
            return true;
        }
        Optional<Node> node = references.node(pod.getSpec().getNodeName());
        return node.isPresent() && NodeTerms.of(affinity.getRequired()).matches(node.get());
    }

    private static VolumeUnavailable unavailable(Volume volume, String why) {
        return new VolumeUnavailable(Projection.message(volume, why));
    }
}
