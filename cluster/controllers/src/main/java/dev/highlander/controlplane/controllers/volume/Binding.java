package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;

/**
 * The four writes that bind a claim to a volume, in this order. The first decides: it is refused when another claim has taken the volume, and
 * whoever finds the others undone later, after a crash, goes on.
 */
enum Binding {
    /** The volume names the claim. */
    RESERVE,
    /** The volume's status says so. */
    MARK,
    /** The claim names the volume. */
    FASTEN,
    /** The claim's status says so, and what it got. */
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
                || Marks.of(claim, Marks.BOUND) == null) {
            return FASTEN;
        }
        var status = claim.getStatus();
        boolean settled = status != null && "Bound".equals(status.getPhase())
                && volume.getSpec().getCapacity().equals(status.getCapacity())
                && volume.getSpec().getAccessModes().equals(status.getAccessModes());
        return settled ? DONE : SETTLE;
    }

    /** Where a volume is in its life; a new one is {@code Pending}. */
    static String phase(PersistentVolume volume) {
        return volume.getStatus() == null ? "Pending" : requireNonNullElse(volume.getStatus().getPhase(), "Pending");
    }
}
