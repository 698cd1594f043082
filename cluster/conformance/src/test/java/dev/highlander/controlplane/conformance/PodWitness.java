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
 * Sees every change of every pod in the store's order, and notes when two of one singleton were there at once. Which pods are of one is told by
 * their label {@value #SINGLETON}, whatever they are called and wherever they are. Pods of one ReplicaSet don't count: it makes the next while
 * the last one ends, as Kubernetes has it, and no more is promised of a service.
 */
final class PodWitness implements AutoCloseable {
    static final String SINGLETON = "singleton";

    private final Informers informers = new Informers();
    /** By singleton, the pods that have not ended, by uid. */
    private final Map<String, Map<String, String>> alive = new ConcurrentHashMap<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    PodWitness(KubernetesClient client) {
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

    /** What was seen of a singleton that must not be. */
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
