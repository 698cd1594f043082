package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;

/**
 * The four writes that bind a PVC to a PV, in order. The first is the commit point: it conflicts if another claim has
 * taken the volume. After a crash, the next reconciliation completes the rest.
 */
enum Binding {
    /** Set the volume's claimRef. */
    RESERVE,
    /** Set the volume's phase to Bound. */
    MARK,
    /** Set the claim's volumeName. */
    SET_VOLUME_NAME,
    /** Set the claim's phase, capacity and access modes. */
    SETTLE,
    /** Nothing is left to write. */
    DONE;

    /** The next write. */
    static Binding next(PersistentVolume volume, PersistentVolumeClaim claim) {
        ObjectReference reference = volume.getSpec().getClaimRef();
        if (reference == null || VolumeMatch.uid(reference).isEmpty()) {
            return RESERVE;
        }
        if (!phase(volume).equals("Bound")) {
            return MARK;
        }
        if (!volume.getMetadata().getName().equals(claim.getSpec().getVolumeName())
                || VolumeAnnotations.of(claim, VolumeAnnotations.BOUND) == null) {
            return SET_VOLUME_NAME;
        }
        var status = claim.getStatus();
        boolean settled = status != null && "Bound".equals(status.getPhase())
                && volume.getSpec().getCapacity().equals(status.getCapacity())
                && volume.getSpec().getAccessModes().equals(status.getAccessModes());
        return settled ? DONE : SETTLE;
    }

    /** Returns a volume's phase, which defaults to {@code Pending}. */
    static String phase(PersistentVolume volume) {
        return volume.getStatus() == null ? "Pending" : requireNonNullElse(volume.getStatus().getPhase(), "Pending");
    }
}
