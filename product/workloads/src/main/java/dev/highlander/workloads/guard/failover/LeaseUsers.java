package dev.highlander.workloads.guard.failover;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.PagedList;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The Leases that anything in one namespace may still use, whichever tenant it belongs to. Read from the API server, as the caches omit other tenants. */
final class LeaseUsers {
    private final Set<String> leases = new HashSet<>();

    /** Throws if a list fails, because a partial result would make a Lease look unused. */
    static LeaseUsers read(KubernetesClient client, String namespace) {
        // Owners come before what they create, so that a pod is found even if its owner is deleted meanwhile.
        List<Class<? extends HasMetadata>> types = new ArrayList<>();
        for (WorkloadKind kind : WorkloadKind.values()) {
            types.add(CustomResources.type(kind));
        }
        types.addAll(List.of(WorkloadRecord.class, Deployment.class, StatefulSet.class, CronJob.class, Job.class,
                Pod.class));
        LeaseUsers users = new LeaseUsers();
        for (Class<? extends HasMetadata> type : types) {
            PagedList.forEach(client.resources(type).inNamespace(namespace), users::addObject);
        }
        return users;
    }

    void addWorkload(WorkloadKey key) {
        leases.add(GuardSettings.name(key.kind().type(), key.name()));
    }

    boolean uses(String lease) {
        return leases.contains(withoutOrdinal(lease));
    }

    private void addObject(HasMetadata object) {
        if (object instanceof WorkloadResource resource) {
            addWorkload(resource.key());
        }
        new MarkedObject(object).workload().ifPresent(this::addWorkload);
        // An injected object keeps its Lease while it has no guard, as a rollback can bring the guard back.
        leases.add(GuardSettings.name(object.getKind().toLowerCase(Locale.ROOT), object.getMetadata().getName()));
        Optional<PodTemplateSpec> template = object instanceof Job job
                ? Optional.of(job.getSpec().getTemplate())
                : PodTemplates.of(object);
        if (template.isPresent()) {
            Pod pod = new Pod("v1", "Pod", object.getMetadata(), template.get().getSpec(), null);
            GuardedPod.lease(pod).ifPresent(lease -> leases.add(withoutOrdinal(lease)));
        }
    }

    /** A persistent set or StatefulSet keeps the Leases of all its ordinals, such as {@code guard.persistent.db.2}. */
    private static String withoutOrdinal(String lease) {
        return lease.startsWith(GuardSettings.name(WorkloadKind.PERSISTENT.type(), ""))
                || lease.startsWith(GuardSettings.name("statefulset", ""))
                        ? lease.replaceFirst("\\.[0-9]+$", "")
                        : lease;
    }
}
