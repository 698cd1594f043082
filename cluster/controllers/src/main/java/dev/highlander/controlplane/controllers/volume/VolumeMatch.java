package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Matches PersistentVolumes to claims. */
final class VolumeMatch {
    private static final String STORAGE = "storage";

    private VolumeMatch() {}

    /** Whether the volume's claimRef names this claim, including the UID if it has one. */
    static boolean isReserved(PersistentVolume volume, PersistentVolumeClaim claim) {
        ObjectReference reference = volume.getSpec().getClaimRef();
        return reference != null && claim.getMetadata().getName().equals(reference.getName())
                && claim.getMetadata().getNamespace().equals(reference.getNamespace())
                && (uid(reference).isEmpty() || uid(reference).equals(claim.getMetadata().getUid()));
    }

    /** The uid that a reference names, empty for none. */
    static String uid(ObjectReference reference) {
        return requireNonNullElse(reference.getUid(), "");
    }

    /**
     * Returns the best volume for a claim: a pre-bound one, or else the match with the fewest access modes and then the
     * smallest size.
     *
     * @param free an additional filter for unreserved volumes
     */
    static Optional<PersistentVolume> best(PersistentVolumeClaim claim, Collection<PersistentVolume> volumes,
            Predicate<PersistentVolume> free) {
        Optional<PersistentVolume> reserved = volumes.stream()
                .filter(volume -> isReserved(volume, claim) && isUsable(volume, claim)).findFirst();
        if (reserved.isPresent()) {
            return reserved;
        }
        LabelQuery selector = claim.getSpec().getSelector() == null
                ? LabelQuery.EVERYTHING
                : LabelQuery.of(claim.getSpec().getSelector());
        String storageClass = requireNonNullElse(VolumeAnnotations.className(claim), "");
        return volumes.stream()
                .filter(volume -> volume.getSpec().getClaimRef() == null && isUsable(volume, claim)
                        && VolumeAnnotations.className(volume).equals(storageClass)
                        && selector.matches(requireNonNullElse(volume.getMetadata().getLabels(), Map.of()))
                        && free.test(volume))
                .min(Comparator.comparingInt((PersistentVolume volume) -> volume.getSpec().getAccessModes().size())
                        .thenComparing(VolumeMatch::size)
                        .thenComparing(volume -> volume.getMetadata().getName()));
    }

    /** Returns why the volume that a claim names does not satisfy it; empty if it does. */
    static Optional<String> objection(PersistentVolume volume, PersistentVolumeClaim claim) {
        if (size(volume).compareTo(wanted(claim)) < 0) {
            return Optional.of("requested PV is too small");
        }
        if (!VolumeAnnotations.className(volume).equals(requireNonNullElse(VolumeAnnotations.className(claim), ""))) {
            return Optional.of("storageClassName does not match");
        }
        if (!mode(volume.getSpec().getVolumeMode()).equals(mode(claim.getSpec().getVolumeMode()))) {
            return Optional.of("incompatible volumeMode");
        }
        return offersAccess(volume, claim) ? Optional.empty() : Optional.of("incompatible accessMode");
    }

    private static boolean isUsable(PersistentVolume volume, PersistentVolumeClaim claim) {
        return volume.getMetadata().getDeletionTimestamp() == null && size(volume).compareTo(wanted(claim)) >= 0
                && mode(volume.getSpec().getVolumeMode()).equals(mode(claim.getSpec().getVolumeMode()))
                && offersAccess(volume, claim);
    }

    private static boolean offersAccess(PersistentVolume volume, PersistentVolumeClaim claim) {
        Set<String> offered = new HashSet<>(volume.getSpec().getAccessModes());
        return offered.containsAll(claim.getSpec().getAccessModes());
    }

    private static String mode(@Nullable String mode) {
        return requireNonNullElse(mode, "Filesystem");
    }

    private static BigDecimal size(PersistentVolume volume) {
        return bytes(volume.getSpec().getCapacity());
    }

    private static BigDecimal wanted(PersistentVolumeClaim claim) {
        return claim.getSpec().getResources() == null
                ? BigDecimal.ZERO
                : bytes(claim.getSpec().getResources().getRequests());
    }

    private static BigDecimal bytes(@Nullable Map<String, Quantity> amounts) {
        Quantity amount = amounts == null ? null : amounts.get(STORAGE);
        return amount == null ? BigDecimal.ZERO : Quantity.getAmountInBytes(amount);
    }
}
