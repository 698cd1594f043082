package dev.highlander.controlplane.controllers.volume;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Patches to PVCs and PVs. Each is conditional on the observed resourceVersion, so no volume is bound to two claims.
 */
final class VolumeWrites {
    private final KubernetesClient client;
    private final InstantSource clock;

    VolumeWrites(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Sets a volume's claimRef. */
    PersistentVolume reserve(PersistentVolume volume, PersistentVolumeClaim claim) {
        boolean chosen = volume.getSpec().getClaimRef() == null;
        return patch(volume, chosen ? Map.of(VolumeAnnotations.BOUND_BY_CONTROLLER, "yes") : Map.of(),
                Map.of("claimRef", Map.of("apiVersion", "v1", "kind", "PersistentVolumeClaim", "namespace",
                        claim.getMetadata().getNamespace(), "name", claim.getMetadata().getName(), "uid",
                        claim.getMetadata().getUid())));
    }

    /** Clears a volume's claimRef, or only its UID if a user pre-bound it. */
    PersistentVolume release(PersistentVolume volume) {
        boolean chosen = VolumeAnnotations.of(volume, VolumeAnnotations.BOUND_BY_CONTROLLER) != null;
        Map<String, Object> reference = new HashMap<>();
        if (chosen) {
            reference.put("claimRef", null);
        } else {
            ObjectReference known = volume.getSpec().getClaimRef();
            Map<String, Object> rest = new HashMap<>(Map.of("namespace", known.getNamespace(), "name",
                    known.getName()));
            rest.put("uid", null);
            reference.put("claimRef", rest);
        }
        Map<String, Object> annotations = new HashMap<>();
        annotations.put(VolumeAnnotations.BOUND_BY_CONTROLLER, null);
        return patch(volume, annotations, reference);
    }

    /** Sets a claim's volumeName and marks the binding as complete. */
    PersistentVolumeClaim setVolumeName(PersistentVolumeClaim claim, PersistentVolume volume) {
        String name = volume.getMetadata().getName();
        Map<String, String> annotations = name.equals(claim.getSpec().getVolumeName())
                ? Map.of(VolumeAnnotations.BOUND, "yes")
                : Map.of(VolumeAnnotations.BOUND, "yes", VolumeAnnotations.BOUND_BY_CONTROLLER, "yes");
        return patch(claim, annotations, Map.of("volumeName", name));
    }

    /** Sets a claim's storage class. */
    PersistentVolumeClaim classify(PersistentVolumeClaim claim, String storageClass) {
        return patch(claim, Map.of(), Map.of("storageClassName", storageClass));
    }

    /** Annotates a claim with its provisioner and, if given, its node. */
    PersistentVolumeClaim ask(PersistentVolumeClaim claim, String provisioner, @Nullable String node) {
        Map<String, String> annotations = new HashMap<>(
                Map.of(VolumeAnnotations.STORAGE_PROVISIONER, provisioner, VolumeAnnotations.BETA_STORAGE_PROVISIONER,
                        provisioner));
        if (node != null) {
            annotations.put(VolumeAnnotations.NODE, node);
        }
        return patch(claim, annotations, Map.of());
    }

    /** Removes a claim's selected-node annotation. */
    PersistentVolumeClaim clearSelectedNode(PersistentVolumeClaim claim) {
        Map<String, Object> annotations = new HashMap<>();
        annotations.put(VolumeAnnotations.NODE, null);
        return patch(claim, annotations, Map.of());
    }

    /** Sets a volume's phase. */
    PersistentVolume phase(PersistentVolume volume, String phase, String message) {
        Map<String, Object> status = new HashMap<>(Map.of("phase", phase, "lastPhaseTransitionTime",
                clock.instant().truncatedTo(ChronoUnit.SECONDS).toString()));
        status.put("message", message.isEmpty() ? null : message);
        return client.persistentVolumes().withName(volume.getMetadata().getName()).subresource("status")
                .patch(PatchContext.of(PatchType.JSON_MERGE), body(volume, Map.of(), "status", status));
    }

    /** Marks a claim as Bound, with its volume's capacity and access modes. */
    PersistentVolumeClaim settle(PersistentVolumeClaim claim, PersistentVolume volume) {
        return status(claim, Map.of("phase", "Bound", "accessModes", volume.getSpec().getAccessModes(), "capacity",
                volume.getSpec().getCapacity()));
    }

    /** Marks a claim as Lost. */
    PersistentVolumeClaim lose(PersistentVolumeClaim claim) {
        Map<String, Object> status = new HashMap<>();
        status.put("phase", "Lost");
        status.put("accessModes", null);
        status.put("capacity", null);
        return status(claim, status);
    }

    private PersistentVolumeClaim status(PersistentVolumeClaim claim, Map<String, Object> status) {
        return client.persistentVolumeClaims().inNamespace(claim.getMetadata().getNamespace())
                .withName(claim.getMetadata().getName()).subresource("status")
                .patch(PatchContext.of(PatchType.JSON_MERGE), body(claim, Map.of(), "status", status));
    }

    private <T extends HasMetadata> T patch(T object, Map<String, ?> annotations, Map<String, ?> spec) {
        return client.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE),
                body(object, annotations, "spec", spec));
    }

    private static String body(HasMetadata object, Map<String, ?> annotations, String part, Map<String, ?> content) {
        Map<String, Object> metadata = new HashMap<>(Map.of("uid", object.getMetadata().getUid(), "resourceVersion",
                object.getMetadata().getResourceVersion()));
        if (!annotations.isEmpty()) {
            metadata.put("annotations", annotations);
        }
        return Serialization.asJson(Map.of("metadata", metadata, part, content));
    }
}
