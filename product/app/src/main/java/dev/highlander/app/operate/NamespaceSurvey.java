package dev.highlander.app.operate;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a controller knows from its configuration, as far as a namespace's objects show it.
 *
 * @param foreign the custom resources of other tenants
 * @param readsLeases whether the caller may list Leases
 */
record NamespaceSurvey(String namespace, String tenant, String cluster, Set<WorkloadKey> foreign, boolean readsLeases) {
    private static final String DEFAULT = "default";
    private static final List<Class<? extends HasMetadata>> MAIN_OBJECTS = List.of(CronJob.class, Deployment.class,
            StatefulSet.class, Pod.class, WorkloadRecord.class);
    private static final List<Class<? extends HasMetadata>> OTHER_OBJECTS = List.of(Job.class, Service.class,
            Event.class, ConfigMap.class);

    /**
     * Lists each type that an observer watches, because an informer would wait for a missing right instead of failing.
     *
     * @throws KubernetesClientException if one cannot be listed
     * @throws UserError if the custom resources have several tenants, and none is chosen
     */
    static NamespaceSurvey read(KubernetesClient client, String namespace, Optional<String> chosen,
            WorkloadSelection selection) {
        Map<WorkloadKey, String> tenants = new HashMap<>();
        List<WorkloadResource> resources = NamespaceTenants.list(client, namespace);
        for (WorkloadResource resource : resources) {
            tenants.put(resource.key(), new MarkedObject(resource).label(Marks.TENANT));
        }
        String cluster = DEFAULT;
        for (Class<? extends HasMetadata> type : MAIN_OBJECTS) {
            for (HasMetadata object : client.resources(type).inNamespace(namespace)
                    .withLabel(Marks.MANAGED_BY, Marks.MANAGER).list().getItems()) {
                MarkedObject marked = new MarkedObject(object);
                // A resource without the label belongs to whoever has created its objects.
                marked.workload().ifPresent(key -> tenants.replace(key, "", marked.label(Marks.TENANT)));
                cluster = object.getMetadata().getLabels().getOrDefault(Marks.CLUSTER_NAME, cluster);
            }
        }
        OTHER_OBJECTS.forEach(type -> listOne(client, type, namespace));

        tenants.values().removeIf(String::isEmpty);
        TreeSet<String> found = NamespaceTenants.deciding(resources, selection).stream()
                .flatMap(resource -> Stream.ofNullable(tenants.get(resource.key())))
                .collect(Collectors.toCollection(TreeSet::new));
        if (chosen.isEmpty() && found.size() > 1) {
            throw new UserError("namespace " + namespace + " has workloads of several tenants; choose one: --tenant "
                    + String.join(", or --tenant ", found));
        }
        String tenant = chosen.orElse(found.isEmpty() ? DEFAULT : found.first());
        tenants.values().removeIf(tenant::equals);
        return new NamespaceSurvey(namespace, tenant, cluster, Set.copyOf(tenants.keySet()),
                mayListLeases(client, namespace));
    }

    private static boolean mayListLeases(KubernetesClient client, String namespace) {
        try {
            listOne(client, Lease.class, namespace);
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            return false;
        }
    }

    private static void listOne(KubernetesClient client, Class<? extends HasMetadata> type, String namespace) {
        client.resources(type).inNamespace(namespace).list(new ListOptionsBuilder().withLimit(1L).build());
    }
}
