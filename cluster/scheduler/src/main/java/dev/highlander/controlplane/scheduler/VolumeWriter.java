package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.ClaimFacts;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the scheduler's volume decisions: sets {@code claimRef} on existing PVs, and the selected-node annotation on
 * PVCs that need provisioning. The volume controller completes the binding. Blocking.
 */
final class VolumeWriter {
    private final KubernetesClient client;

    VolumeWriter(KubernetesClient client) {
        this.client = client;
    }

    /** Writes the plan of a pod; returns why that failed, or null. */
    @Nullable
    Exception write(VolumePlan plan, String node) {
        try {
            for (Map.Entry<String, String> binding : plan.bindings().entrySet()) {
                keep(binding.getValue(), binding.getKey());
            }
            for (String claim : plan.provisions()) {
                client.persistentVolumeClaims().inNamespace(namespace(claim)).withName(name(claim)).patch(
                        PatchContext.of(PatchType.JSON_MERGE), Serialization.asJson(Map.of("metadata",
                                Map.of("annotations", Map.of(ClaimFacts.SELECTED_NODE, node)))));
            }
            return null;
        } catch (KubernetesClientException e) {
            return e;
        }
    }

    private void keep(String volume, String claim) {
        PersistentVolume found = client.persistentVolumes().withName(volume).require();
        PersistentVolumeClaim wanted = client.persistentVolumeClaims().inNamespace(namespace(claim))
                .withName(name(claim)).require();
        // The update is conditional on the resourceVersion, so only one of two competing claims wins.
        client.persistentVolumes().resource(new PersistentVolumeBuilder(found).editMetadata()
                .addToAnnotations("pv.kubernetes.io/bound-by-controller", "yes").endMetadata().editSpec()
                .withClaimRef(new ObjectReferenceBuilder().withApiVersion("v1").withKind("PersistentVolumeClaim")
                        .withNamespace(namespace(claim)).withName(name(claim))
                        .withUid(wanted.getMetadata().getUid())
                        .withResourceVersion(wanted.getMetadata().getResourceVersion()).build())
                .endSpec().build()).update();
    }

    private static String namespace(String claim) {
        return claim.substring(0, claim.indexOf('/'));
    }

    private static String name(String claim) {
        return claim.substring(claim.indexOf('/') + 1);
    }
}
