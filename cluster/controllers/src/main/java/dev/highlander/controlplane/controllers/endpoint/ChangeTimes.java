package dev.highlander.controlplane.controllers.endpoint;

import dev.highlander.controlplane.controllers.owned.PodStates;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * When what stands in endpoints changed in the world, for the annotation by which others measure how fast traffic follows.
 *
 * <p>It is the earliest time among the pods that became ready or not ready since the endpoints were last right, and the service's own
 * beginning at first. Kubernetes compares these times alone, which have whole seconds; here a pod also counts as changed if its readiness
 * differs, so that a change within the same second is not missed. One service is looked at by one thread at a time.
 */
final class ChangeTimes {
    /** The annotation. */
    static final String ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";

    /** Readiness by pod, as it was when the endpoints were last right. */
    private final Map<NamespacedName, Map<String, Readiness>> known = new ConcurrentHashMap<>();

    private record Readiness(String status, String since) {}

    /**
     * When the change happened that is about to be written.
     *
     * @return a time as it stands in objects, or null if none of the pods changed by itself: one may have been deleted
     */
    @Nullable
    String ofNext(Service service, List<Pod> pods) {
        Map<String, Readiness> before = known.get(NamespacedName.of(service));
        if (before == null) {
            return service.getMetadata().getCreationTimestamp();
        }
        String earliest = null;
        for (Map.Entry<String, Readiness> pod : readiness(pods).entrySet()) {
            // All are written by the same rule, so their texts have the order of their times.
            String since = pod.getValue().since();
            if (!pod.getValue().equals(before.get(pod.getKey()))
                    && (earliest == null || since.compareTo(earliest) < 0)) {
                earliest = since;
            }
        }
        return earliest;
    }

    /** The endpoints of the service are as these pods want them. */
    void settled(NamespacedName service, List<Pod> pods) {
        known.put(service, readiness(pods));
    }

    /** Forgets a service that is gone. */
    void forget(NamespacedName service) {
        known.remove(service);
    }

    private static Map<String, Readiness> readiness(List<Pod> pods) {
        Map<String, Readiness> readiness = new HashMap<>();
        for (Pod pod : pods) {
            PodCondition ready = PodStates.condition(pod, "Ready");
            if (ready != null && ready.getLastTransitionTime() != null) {
                readiness.put(pod.getMetadata().getUid(),
                        new Readiness(ready.getStatus(), ready.getLastTransitionTime()));
            }
        }
        return readiness;
    }
}
