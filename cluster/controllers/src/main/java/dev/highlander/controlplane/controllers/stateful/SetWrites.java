package dev.highlander.controlplane.controllers.stateful;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;

/** Patches to a StatefulSet's pods and claims. Each conflicts if the object was recreated. */
final class SetWrites {
    private SetWrites() {}

    /** Replaces a claim's owner references, conditional on the observed resourceVersion. */
    static PersistentVolumeClaim own(KubernetesClient client, PersistentVolumeClaim claim,
            List<OwnerReference> owners) {
        return client.resource(claim).patch(PatchContext.of(PatchType.JSON_MERGE), metadata(Map.of("uid",
                claim.getMetadata().getUid(), "resourceVersion", claim.getMetadata().getResourceVersion(),
                "ownerReferences", owners)));
    }

    /** Adds labels to a pod. */
    static Pod label(KubernetesClient client, Pod pod, Map<String, String> labels) {
        return client.resource(pod).patch(PatchContext.of(PatchType.JSON_MERGE),
                metadata(Map.of("uid", pod.getMetadata().getUid(), "labels", labels)));
    }

    private static String metadata(Map<String, Object> fields) {
        return Serialization.asJson(Map.of("metadata", fields));
    }
}
