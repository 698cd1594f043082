package dev.highlander.controlplane.conformance;

import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A cache of all tenants' singleton objects. Tests poll it hundreds of times a second, which would overload the API
 * server.
 */
final class SingletonView implements AutoCloseable {
    private static final String BY_TENANT = "tenant";

    private final Informers informers = new Informers();
    private final Map<Class<?>, Informer<?>> kinds = new ConcurrentHashMap<>();
    /** The number of changes per tenant. */
    private final Map<String, Long> changes = new ConcurrentHashMap<>();

    /** Starts watching. The CRDs must already exist. */
    SingletonView(KubernetesClient client) {
        List.of(Pod.class, Service.class, Deployment.class, StatefulSet.class, CronJob.class)
                .forEach(type -> follow(client, type));
        for (WorkloadKind kind : WorkloadKind.values()) {
            follow(client, CustomResources.type(kind));
        }
    }

    private <T extends HasMetadata> void follow(KubernetesClient client, Class<T> type) {
        kinds.put(type, informers.watch(client, type).withLabel(Marks.TENANT)
                .index(BY_TENANT, object -> List.of(new MarkedObject(object).label(Marks.TENANT)))
                .feed(object -> new MarkedObject(object).label(Marks.TENANT),
                        tenant -> changes.merge(tenant, 1L, Long::sum))
                .start());
    }

    /** A counter that increases with each change to the tenant's objects. */
    long changes(String tenant) {
        return changes.getOrDefault(tenant, 0L);
    }

    /** A tenant's objects of a type. */
    <T extends HasMetadata> Stream<T> of(String tenant, Class<T> type) {
        return Objects.requireNonNull(kinds.get(type), type.getName()).byIndex(BY_TENANT, tenant).stream()
                .map(type::cast);
    }

    @Override
    public void close() {
        informers.close();
    }
}
