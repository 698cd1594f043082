package dev.highlander.controlplane.controllers.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Kubernetes' annotations on PVs, PVCs and StorageClasses. */
final class VolumeAnnotations {
    /** On a claim: binding has completed, so a missing volume means that it is lost. */
    static final String BOUND = "pv.kubernetes.io/bind-completed";
    /** On a claim or volume: the controller made the binding, not a user. */
    static final String BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";
    /** On a volume: the provisioner that created it and will delete it. */
    static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
    /** On a claim: the node that the scheduler selected. */
    static final String NODE = "volume.kubernetes.io/selected-node";
    /** On a claim: the provisioner that should create its volume. */
    static final String STORAGE_PROVISIONER = "volume.kubernetes.io/storage-provisioner";
    /** The beta name of the same annotation, which some provisioners still read. */
    static final String BETA_STORAGE_PROVISIONER = "volume.beta.kubernetes.io/storage-provisioner";
    /** On a storage class: it is the default. */
    static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
    /** The legacy storage class annotation, which takes precedence over the field. */
    private static final String BETA_STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class";

    private VolumeAnnotations() {}

    /** The value of an annotation, or null. */
    static @Nullable String of(HasMetadata object, String annotation) {
        return requireNonNullElse(object.getMetadata().getAnnotations(), Map.<String, String>of()).get(annotation);
    }

    /** Returns a claim's storage class; null if unset, which differs from the empty class. */
    static @Nullable String className(PersistentVolumeClaim claim) {
        String legacy = of(claim, BETA_STORAGE_CLASS);
        return legacy == null ? claim.getSpec().getStorageClassName() : legacy;
    }

    /** The class that a volume belongs to; empty for none. */
    static String className(PersistentVolume volume) {
        String legacy = of(volume, BETA_STORAGE_CLASS);
        return requireNonNullElse(legacy == null ? volume.getSpec().getStorageClassName() : legacy, "");
    }

    /** Whether the binding mode is WaitForFirstConsumer. */
    static boolean waits(StorageClass storageClass) {
        return "WaitForFirstConsumer".equals(storageClass.getVolumeBindingMode());
    }
}
