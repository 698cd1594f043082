package dev.highlander.app.doctor;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.PagedList;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds deleted workloads that only our finalizer keeps, and with them their namespace. That happens after an uninstall, and when the deletion of a
 * namespace has taken the controllers' rights or their Lease with it.
 */
record RemovalCheck(KubernetesClient client, Instant now) {
    /** A leader removes the finalizer sooner. */
    private static final Duration STUCK = Duration.ofSeconds(10);

    /** Empty if there is none, or if the account may not list the workloads of all namespaces. */
    List<Finding> findings() {
        Map<String, List<String>> stuck = new TreeMap<>();
        try {
            for (WorkloadKind kind : WorkloadKind.values()) {
                for (WorkloadKey key : stuck(CustomResources.type(kind))) {
                    stuck.computeIfAbsent(key.namespace(), _ -> new ArrayList<>())
                            .add(kind.plural() + "/" + key.name());
                }
            }
        } catch (KubernetesClientException e) {
            // Other checks report missing rights and CRDs.
            if (e.getCode() != 403 && e.getCode() != 404) {
                throw e;
            }
        }
        List<Finding> findings = new ArrayList<>();
        stuck.forEach((namespace, names) -> findings.add(Finding.warn(
                "no controller removes the finalizer of deleted workloads in namespace " + namespace
                        + ", so neither they nor the namespace can go",
                "kubectl patch -n " + namespace + " " + String.join(" ", names)
                        + " --type merge -p '{\"metadata\":{\"finalizers\":null}}'\n"
                        + "next time delete the workloads first, then take the namespace out of the chart's values"
                        + " or uninstall, and delete the namespace last")));
        return findings;
    }

    private <T extends WorkloadResource> List<WorkloadKey> stuck(Class<T> type) {
        return PagedList.<T>filter(client.resources(type).inAnyNamespace(), this::isStuck).stream()
                .map(WorkloadResource::key).toList();
    }

    private boolean isStuck(WorkloadResource resource) {
        Instant deleted = Timestamps.parse(resource.getMetadata().getDeletionTimestamp()).orElse(now);
        if (!resource.hasFinalizer(Marks.FINALIZER) || now.isBefore(deleted.plus(STUCK))) {
            return false;
        }
        // The finalizer rightly waits for a pod that is still stopping.
        return client.pods().inNamespace(resource.key().namespace()).withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .withLabel(Marks.APP, resource.key().name()).list().getItems().stream()
                .noneMatch(Pod::isMarkedForDeletion);
    }
}
