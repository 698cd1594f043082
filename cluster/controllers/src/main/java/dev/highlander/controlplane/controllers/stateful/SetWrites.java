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

/** Changes of single fields, each refused (409) when the object is another by now. */
final class SetWrites {
    private SetWrites() {}

    /** Gives a claim these owners. The list is written whole, so only onto the version that was looked at. */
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
