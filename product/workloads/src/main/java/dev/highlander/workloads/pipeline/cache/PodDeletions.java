package dev.highlander.workloads.pipeline.cache;

import dev.highlander.workloads.base.runs.Interruptions;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Remembers the earliest time of deletion that each pod has shown. A kubelet deletes a stopped pod once more, which moves that time past the exit, so
 * the pod's last version looks as if its program had ended by itself. Thread-safe.
 */
public final class PodDeletions {
    /** An entry outlasts its pod, whose last version may still be read. */
    private static final int MAX_PODS = 5000;

    /** By the pod's uid. Guarded by this. */
    private final SequencedMap<String, Instant> earliest = new LinkedHashMap<>();

    /** Notes a version of a pod, and returns it with the earliest time of deletion seen. */
    public Pod observe(Pod pod) {
        Instant shown = Interruptions.deletedAt(pod).orElse(null);
        if (shown == null) {
            return pod;
        }
        Instant first = remember(pod.getMetadata().getUid(), shown);
        return first.equals(shown) ? pod : Interruptions.withDeletedAt(pod, first);
    }

    /** A handler that observes each pod before another handler gets it. */
    ResourceEventHandler<Pod> before(ResourceEventHandler<Pod> handler) {
        return new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {
                handler.onAdd(observe(pod));
            }

            @Override
            public void onUpdate(Pod before, Pod after) {
                handler.onUpdate(before, observe(after));
            }

            @Override
            public void onDelete(Pod pod, boolean finalStateUnknown) {
                handler.onDelete(observe(pod), finalStateUnknown);
            }
        };
    }

    private synchronized Instant remember(String uid, Instant shown) {
        Instant first = earliest.merge(uid, shown, (known, next) -> next.isBefore(known) ? next : known);
        if (earliest.size() > MAX_PODS) {
            earliest.pollFirstEntry();
        }
        return first;
    }
}
