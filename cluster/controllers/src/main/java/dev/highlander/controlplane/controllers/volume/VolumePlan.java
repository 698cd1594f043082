package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import org.jspecify.annotations.Nullable;

/** Decides what becomes of a volume, as Kubernetes' controller does. */
enum VolumePlan {
    /** It is as it should be, or its claim's turn will see to it. */
    KEEP,
    /** Anybody may have it. */
    AVAILABLE,
    /** It has its claim. */
    BOUND,
    /** Its claim is gone. */
    RELEASED,
    /** It was released, and is to go with all that is in it. */
    DELETE,
    /** It is kept for a claim that has got another one. */
    UNBIND;

    /**
     * Decides.
     *
     * @param claim the claim that it is kept for, under whatever uid; null when there is none. A claim that is missing only here costs its
     *     data, so ask the API server itself before this says {@link #RELEASED} or {@link #DELETE}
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
            return KEEP; // half way
        }
        if (taken.equals(volume.getMetadata().getName())) {
            return phase.equals("Bound") ? KEEP : BOUND;
        }
        return Marks.of(volume, Marks.MADE_BY) != null && deletes(volume) ? released(volume, phase) : UNBIND;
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
