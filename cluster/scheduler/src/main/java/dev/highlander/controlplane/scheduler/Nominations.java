package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes on which room is being made for waiting pods: kept free for them from pods that are no more important. Not thread-safe.
 */
final class Nominations {
    /** The pods as they will stand, by uid. */
    private final Map<String, PodFacts> pods = new HashMap<>();
    private final Map<String, Map<String, PodFacts>> nodes = new HashMap<>();

    boolean isEmpty() {
        return pods.isEmpty();
    }

    /** The node that a pod waits for, or null. */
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

    /** Gives the room of a pod up; returns the node, or null when there was none. */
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

    /** The others that wait for the node and are at least as important as the pod. */
    List<PodFacts> before(PodFacts pod, String node) {
        return nodes.getOrDefault(node, Map.of()).values().stream()
                .filter(other -> other.priority() >= pod.priority() && !other.uid().equals(pod.uid())).toList();
    }

    /** The others that wait for the node and are less important than the pod. */
    List<PodFacts> after(PodFacts pod, String node) {
        return nodes.getOrDefault(node, Map.of()).values().stream()
                .filter(other -> other.priority() < pod.priority()).toList();
    }
}
