package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import org.jspecify.annotations.Nullable;

/** The next action for a PersistentVolume, as Kubernetes' controller decides it. */
enum VolumePlan {
    /** No change is needed, or the claim's reconciliation will make it. */
    KEEP,
    /** Set the phase to Available. */
    AVAILABLE,
    /** Set the phase to Bound. */
    BOUND,
    /** Set the phase to Released, because the claim is gone. */
    RELEASED,
    /** Delete the released volume and its data. */
    DELETE,
    /** Clear the claimRef, because the claim is bound to another volume. */
    UNBIND;

    /**
     * Decides the action. A stale cache could cause data loss, so confirm {@link #RELEASED} and {@link #DELETE} with
     * live objects.
     *
     * @param claim the claim with the name in the claimRef, whatever its UID; null if there is none
     */
    static VolumePlan of(PersistentVolume volume, @Nullable PersistentVolumeClaim claim) {
        String phase = Binding.phase(volume);
        ObjectReference reference = volume.getSpec().getClaimRef();
        if (reference == null || VolumeMatch.uid(reference).isEmpty()) {
            return phase.equals("Available") ? KEEP : AVAILABLE;
        }
        if (claim == null || !VolumeMatch.isReserved(volume, claim)) {
            return released(volume, phase);
        }
        String taken = requireNonNullElse(claim.getSpec().getVolumeName(), "");
        if (taken.isEmpty()) {
            return KEEP; // binding is in progress
        }
        if (taken.equals(volume.getMetadata().getName())) {
            return phase.equals("Bound") ? KEEP : BOUND;
        }
        return VolumeAnnotations.of(volume, VolumeAnnotations.PROVISIONED_BY) != null && deletes(volume)
                ? released(volume, phase)
                : UNBIND;
    }

    private static VolumePlan released(PersistentVolume volume, String phase) {
        if (!phase.equals("Released") && !phase.equals("Failed")) {
            return RELEASED;
        }
        return deletes(volume) ? DELETE : KEEP;
    }

    private static boolean deletes(PersistentVolume volume) {
        return "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy());
    }
}
