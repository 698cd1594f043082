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
 * Computes the {@code last-change-trigger-time} annotation, which is used to measure network programming latency.
 *
 * <p>Its value is the earliest readiness transition since the last sync, and initially the Service's creation time.
 * Kubernetes compares only the timestamps, which have whole seconds. This class also compares the status, to catch
 * changes within one second. Only one thread at a time may handle a Service.
 */
final class TriggerTimeTracker {
    static final String ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";

    /** Each Service's pod readiness at its last sync, by pod UID. */
    private final Map<NamespacedName, Map<String, Readiness>> known = new ConcurrentHashMap<>();

    private record Readiness(String status, String since) {}

    /**
     * Computes the trigger time for the next write.
     *
     * @return a timestamp, or null if no pod's readiness changed, as when a pod was deleted
     */
    @Nullable
    String ofNext(Service service, List<Pod> pods) {
        Map<String, Readiness> before = known.get(NamespacedName.of(service));
        if (before == null) {
            return service.getMetadata().getCreationTimestamp();
        }
        String earliest = null;
        for (Map.Entry<String, Readiness> pod : readiness(pods).entrySet()) {
            // These timestamps have a uniform format, so they sort chronologically as strings.
            String since = pod.getValue().since();
            if (!pod.getValue().equals(before.get(pod.getKey()))
                    && (earliest == null || since.compareTo(earliest) < 0)) {
                earliest = since;
            }
        }
        return earliest;
    }

    /** Records that the Service's endpoints are in sync with these pods. */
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
