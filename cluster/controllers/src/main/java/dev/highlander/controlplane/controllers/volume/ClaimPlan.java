package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.select.NodeTerms;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides how a claim gets its volume, as Kubernetes' controller does. */
final class ClaimPlan {
    private ClaimPlan() {}

    /**
     * The input for one claim.
     *
     * @param named looks up a volume by name
     * @param volumes supplies at least the volumes that are free or reserved for the claim
     * @param classes all storage classes
     * @param place the selected node; null if not known yet
     */
    record View(PersistentVolumeClaim claim, Function<String, @Nullable PersistentVolume> named,
            Supplier<Collection<PersistentVolume>> volumes, Collection<StorageClass> classes, @Nullable Node place) {}

    /** What a claim needs next. */
    sealed interface Step {
        /** Do nothing. */
        record Keep() implements Step {}

        /** Wait, and record an event with the reason. */
        record Wait(boolean warning, String reason, String message) implements Step {}

        /** Assign the default storage class retroactively. */
        record Classify(String storageClass) implements Step {}

        /** Start or complete the binding to this volume. */
        record Bind(PersistentVolume volume) implements Step {}

        /** Request dynamic provisioning. */
        record Provision(StorageClass storageClass) implements Step {}

        /** Mark the claim as Lost. */
        record Lose(String reason, String message) implements Step {}
    }

    static Step of(View view) {
        PersistentVolumeClaim claim = view.claim();
        String asked = requireNonNullElse(claim.getSpec().getVolumeName(), "");
        if (VolumeAnnotations.of(claim, VolumeAnnotations.BOUND) != null) {
            return bound(view, asked);
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return new Step.Keep();
        }
        return asked.isEmpty() ? anyVolume(view) : thatVolume(view, asked);
    }

    private static Step bound(View view, String name) {
        if (name.isEmpty()) {
            return new Step.Lose("ClaimLost",
                    "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!");
        }
        PersistentVolume volume = view.named().apply(name);
        if (volume == null) {
            return new Step.Lose("ClaimLost",
                    "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
        }
        return volume.getSpec().getClaimRef() == null || VolumeMatch.isReserved(volume, view.claim())
                ? new Step.Bind(volume)
                : new Step.Lose("ClaimMisbound",
                        "Two claims are bound to the same volume, this one is bound incorrectly");
    }

    private static Step thatVolume(View view, String name) {
        PersistentVolume volume = view.named().apply(name);
        if (volume == null) {
            return new Step.Keep(); // wait for the volume
        }
        if (VolumeMatch.isReserved(volume, view.claim())) {
            return new Step.Bind(volume);
        }
        if (volume.getSpec().getClaimRef() != null) {
            return new Step.Keep(); // wait for the other claim to release it
        }
        Optional<String> objection = VolumeMatch.objection(volume, view.claim());
        return objection.isEmpty()
                ? new Step.Bind(volume)
                : new Step.Wait(true, "VolumeMismatch",
                        "Cannot bind to requested volume \"" + name + "\": " + objection.get());
    }

    private static Step anyVolume(View view) {
        String name = VolumeAnnotations.className(view.claim());
        if (name == null) {
            Optional<StorageClass> usual = view.classes().stream()
                    .filter(one -> "true".equals(VolumeAnnotations.of(one, VolumeAnnotations.DEFAULT_CLASS)))
                    .findFirst();
            if (usual.isPresent()) {
                return new Step.Classify(usual.get().getMetadata().getName());
            }
        }
        Optional<StorageClass> storageClass = view.classes().stream()
                .filter(one -> one.getMetadata().getName().equals(name)).findFirst();
        // With WaitForFirstConsumer and no selected node, only a pre-bound volume qualifies.
        boolean early = storageClass.filter(VolumeAnnotations::waits).isPresent() && view.place() == null;
        Optional<PersistentVolume> found = VolumeMatch.best(view.claim(), view.volumes().get(),
                volume -> !early && isReachable(volume, view.place()));
        if (found.isPresent()) {
            return new Step.Bind(found.get());
        }
        if (early) {
            return new Step.Wait(false, "WaitForFirstConsumer",
                    "waiting for first consumer to be created before binding");
        }
        if (name == null || name.isEmpty()) {
            return new Step.Wait(false, "FailedBinding",
                    "no persistent volumes available for this claim and no storage class is set");
        }
        return storageClass.<Step>map(Step.Provision::new).orElseGet(() -> new Step.Wait(true, "ProvisioningFailed",
                "storageclass.storage.k8s.io \"" + name + "\" not found"));
    }

    private static boolean isReachable(PersistentVolume volume, @Nullable Node place) {
        var affinity = volume.getSpec().getNodeAffinity();
        return place == null || affinity == null || affinity.getRequired() == null
                || NodeTerms.of(affinity.getRequired()).matches(place);
    }
}
