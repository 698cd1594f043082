package dev.highlander.controlplane.conformance;

import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Watches all pod changes in store order, and records when two pods of one singleton exist at once. The label
 * {@value #SINGLETON} identifies the singleton across names and namespaces. Pods of the same ReplicaSet are exempt: as
 * in Kubernetes, it creates a replacement while the old pod terminates, and a service workload promises no more.
 */
final class PodOverlapDetector implements AutoCloseable {
    static final String SINGLETON = "singleton";

    private final Informers informers = new Informers();
    /** The pods that have not terminated, by singleton and UID. */
    private final Map<String, Map<String, String>> alive = new ConcurrentHashMap<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    PodOverlapDetector(KubernetesClient client) {
        informers.watch(client, Pod.class).handler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {
                see(pod, true);
            }

            @Override
            public void onUpdate(Pod before, Pod pod) {
                see(pod, false);
            }

            @Override
            public void onDelete(Pod pod, boolean finalStateUnknown) {
                of(pod).remove(pod.getMetadata().getUid());
            }
        }).start();
    }

    /** The overlaps observed for a singleton. */
    List<String> violations(String singleton) {
        return violations.stream().filter(line -> line.startsWith(singleton + ":")).toList();
    }

    private void see(Pod pod, boolean added) {
        String singleton = singleton(pod);
        if (singleton.isEmpty()) {
            return;
        }
        Map<String, String> others = of(pod);
        String phase = pod.getStatus() == null ? "" : String.valueOf(pod.getStatus().getPhase());
        if (phase.equals("Succeeded") || phase.equals("Failed")) {
            others.remove(pod.getMetadata().getUid());
            return;
        }
        String name = pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
        String replicas = pod.getMetadata().getOwnerReferences().stream()
                .filter(by -> by.getKind().equals("ReplicaSet"))
                .map(by -> pod.getMetadata().getNamespace() + "/" + by.getName() + "-").findFirst().orElse("none");
        if (added && !others.values().stream().allMatch(other -> other.startsWith(replicas))) {
            violations.add(singleton + ": " + name + " was made while there was " + others.values());
        }
        others.put(pod.getMetadata().getUid(), name);
    }

    private Map<String, String> of(Pod pod) {
        return alive.computeIfAbsent(singleton(pod), _ -> new ConcurrentHashMap<>());
    }

    private static String singleton(Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels();
        return labels == null ? "" : labels.getOrDefault(SINGLETON, "");
    }

    @Override
    public void close() {
        informers.close();
    }
}
