package dev.highlander.controlplane.controllers.job;

import dev.highlander.reconcile.ApiRequests;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Removes the finalizer {@link JobPodMetadata#TRACKING} from pods. */
record TrackingFinalizer(ApiRequests requests) {

    /** Removes the finalizer, regardless of the resourceVersion. */
    void remove(Pod pod) {
        patch(pod, Map.of());
    }

    /**
     * Removes the finalizer only from the observed version.
     *
     * @throws KubernetesClientException with code 409 if the pod has changed
     */
    void removeIfUnchanged(Pod pod) {
        patch(pod, Map.of("resourceVersion", pod.getMetadata().getResourceVersion()));
    }

    private void patch(Pod pod, Map<String, Object> condition) {
        ObjectMeta seen = pod.getMetadata();
        Map<String, Object> metadata = new HashMap<>(condition);
        metadata.put("uid", seen.getUid());
        metadata.put("$deleteFromPrimitiveList/finalizers", List.of(JobPodMetadata.TRACKING));
        try {
            requests.patchStrategically("/api/v1/namespaces/" + seen.getNamespace() + "/pods/" + seen.getName(),
                    Map.of("metadata", metadata));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404) {
                throw e;
            }
        }
    }
}
