package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the nominated nodes of preempting pods. The space there is reserved against pods of equal or lower priority.
 * Not thread-safe.
 */
final class Nominations {
    /** The nominated pods by UID, each with its nominated node as nodeName. */
    private final Map<String, PodFacts> pods = new HashMap<>();
    private final Map<String, Map<String, PodFacts>> nodes = new HashMap<>();

    boolean isEmpty() {
        return pods.isEmpty();
    }

    /** Returns the pod's nominated node, or null. */
    @Nullable
    String of(String uid) {
        PodFacts pod = pods.get(uid);
        return pod == null ? null : pod.nodeName();
    }

    void put(PodFacts pod, String node) {
        remove(pod.uid());
        PodFacts there = pod.on(node);
        pods.put(pod.uid(), there);
        nodes.computeIfAbsent(node, _ -> new LinkedHashMap<>()).put(pod.uid(), there);
    }

    /** Removes a pod's nomination and returns its node, or null if it had none. */
    @Nullable
    String remove(String uid) {
        PodFacts pod = pods.remove(uid);
        if (pod == null) {
            return null;
        }
        nodes.computeIfPresent(pod.nodeName(), (_, here) -> {
            here.remove(uid);
            return here.isEmpty() ? null : here;
        });
        return pod.nodeName();
    }

    /** Returns the other pods nominated for the node that have equal or higher priority. */
    List<PodFacts> before(PodFacts pod, String node) {
        return nodes.getOrDefault(node, Map.of()).values().stream()
                .filter(other -> other.priority() >= pod.priority() && !other.uid().equals(pod.uid())).toList();
    }

    /** Returns the pods nominated for the node that have lower priority. */
    List<PodFacts> after(PodFacts pod, String node) {
        return nodes.getOrDefault(node, Map.of()).values().stream()
                .filter(other -> other.priority() < pod.priority()).toList();
    }
}
