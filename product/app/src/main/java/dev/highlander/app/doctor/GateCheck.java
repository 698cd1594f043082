package dev.highlander.app.doctor;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.guard.pod.GateVersion;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that no pod has the Bash gate of version 0.2.0, whether it belongs to a workload or to a manifest that {@code
 * inject} wrote.
 */
record GateCheck(KubernetesClient client, String namespace) implements Check {
    private static final String INJECTED = "scale their Deployment or StatefulSet to 0, wait until the pods are gone"
            + " and their grace period has passed, inject the original manifest with the current image, apply it,"
            + " and scale up; a CronJob needs no scaling";

    @Override
    public List<Finding> run() {
        return check(client.pods().inAnyNamespace())
                .or(() -> check(client.pods().inNamespace(namespace)))
                .orElseGet(
                        () -> List.of(Finding.skip("the account cannot list pods", "allow that and run this again")));
    }

    /** Empty if listing is forbidden. */
    private static Optional<List<Finding>> check(Listable<PodList> pods) {
        Map<String, List<String>> namesByRemedy = new LinkedHashMap<>();
        try {
            for (Pod pod : LivePods.matching(pods, GateVersion::isBash)) {
                Optional<WorkloadKey> workload = new MarkedObject(pod).workload();
                namesByRemedy
                        .computeIfAbsent(workload.map(GateVersion::remedy).orElse(INJECTED), _ -> new ArrayList<>())
                        .add(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName());
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() == 403) {
                return Optional.empty();
            }
            throw e;
        }
        return Optional.of(namesByRemedy.entrySet().stream()
                .map(entry -> Finding.warn("the gate of version 0.2.0, which can let a program run twice, is still in "
                        + String.join(", ", entry.getValue()), entry.getKey()))
                .toList());
    }
}
