package dev.highlander.app.operate;

import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Infers the tenant that a command means from the custom resources of its namespace. */
final class NamespaceTenants {
    private NamespaceTenants() {}

    /** The tenants that may serve the selected workloads; none if the command line names no namespace. */
    static Set<String> find(KubernetesClient client, WorkloadSelection selection) {
        String namespace = selection.explicitNamespace().orElse(null);
        if (namespace == null) {
            return Set.of();
        }
        Set<String> tenants = new TreeSet<>();
        for (WorkloadResource resource : deciding(ApiErrors.ifAllowed(() -> list(client, namespace)).orElse(List.of()),
                selection)) {
            tenants.add(new MarkedObject(resource).label(Marks.TENANT));
        }
        tenants.remove("");
        return tenants.isEmpty() ? new InstalledControllers(client, Optional.empty()).tenantsOf(namespace) : tenants;
    }

    static List<WorkloadResource> list(KubernetesClient client, String namespace) {
        List<WorkloadResource> resources = new ArrayList<>();
        for (WorkloadKind kind : WorkloadKind.values()) {
            resources.addAll(client.resources(CustomResources.type(kind)).inNamespace(namespace).list().getItems());
        }
        return resources;
    }

    /** The resources whose tenant counts: the named ones, or else the served ones, so that one mistyped label affects no other workload. */
    static List<WorkloadResource> deciding(List<WorkloadResource> all, WorkloadSelection selection) {
        List<WorkloadResource> named = all.stream().filter(resource -> selection.hasName(resource.key().name()))
                .toList();
        if (!named.isEmpty()) {
            return named;
        }
        List<WorkloadResource> served = all.stream()
                .filter(resource -> resource.getStatus() != null && resource.getStatus().observedGeneration() > 0)
                .toList();
        return served.isEmpty() ? all : served;
    }
}
