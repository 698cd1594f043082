package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The annotations by which those who deal with volumes understand each other, and what stands where. */
final class Marks {
    /** On a claim: it had a volume once, so that a missing one is lost and not just late. */
    static final String BOUND = "pv.kubernetes.io/bind-completed";
    /** On either side: the controller chose the other one, no user did. */
    static final String CHOSEN = "pv.kubernetes.io/bound-by-controller";
    /** On a volume: who made it, and will unmake it. */
    static final String MADE_BY = "pv.kubernetes.io/provisioned-by";
    /** On a claim: the node where its first pod will run, as the scheduler decided. */
    static final String NODE = "volume.kubernetes.io/selected-node";
    /** On a claim: who shall make a volume for it. */
    static final String MAKER = "volume.kubernetes.io/storage-provisioner";
    /** The same by its elder name, which some makers still read. */
    static final String ELDER_MAKER = "volume.beta.kubernetes.io/storage-provisioner";
    /** On a storage class: it is for claims that name none. */
    static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
    /** The elder way to name the class of a volume or a claim, which goes before the newer one. */
    private static final String ELDER_CLASS = "volume.beta.kubernetes.io/storage-class";

    private Marks() {}

    /** The value of an annotation, or null. */
    static @Nullable String of(HasMetadata object, String annotation) {
        return requireNonNullElse(object.getMetadata().getAnnotations(), Map.<String, String>of()).get(annotation);
    }

    /** The class that a claim names; null when it says nothing, which is not the same as none. */
    static @Nullable String className(PersistentVolumeClaim claim) {
        String elder = of(claim, ELDER_CLASS);
        return elder == null ? claim.getSpec().getStorageClassName() : elder;
    }

    /** The class that a volume belongs to; empty for none. */
    static String className(PersistentVolume volume) {
        String elder = of(volume, ELDER_CLASS);
        return requireNonNullElse(elder == null ? volume.getSpec().getStorageClassName() : elder, "");
    }

    /** Whether claims of this class wait until it is known where they are needed. */
    static boolean waits(StorageClass storageClass) {
        return "WaitForFirstConsumer".equals(storageClass.getVolumeBindingMode());
    }
}
