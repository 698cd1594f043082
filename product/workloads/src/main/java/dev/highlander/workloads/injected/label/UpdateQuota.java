package dev.highlander.workloads.injected.label;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.UpdateStrategy;
import dev.highlander.resources.Workload;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.placement.QuotaExcess;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Tells whether a quota rejects a dry run only because it also counts what the update replaces. */
record UpdateQuota(KubernetesApi api, String tenant, Workload workload) {
    boolean hasRoomFor(HasMetadata object, String rejection) throws IOException {
        if (!rejection.contains("exceeded quota")) {
            return false;
        }
        if (!(object instanceof Pod)) {
            // One that exists is updated in place.
            return api.send("GET", ObjectName.of(object).path(), "").status() == 200;
        }
        List<Pod> pods = livePods(ObjectName.of(object).collection());
        return stopsOldPodFirst(pods.size())
                && pods.stream().anyMatch(pod -> QuotaExcess.endsWith(asInDryRun(pod), rejection));
    }

    private boolean stopsOldPodFirst(int pods) {
        return switch (workload.spec().orElseThrow()) {
            case ProcessSpec _ -> true;
            case ServiceSpec service -> service.replicas() <= pods && service.strategy() == UpdateStrategy.Recreate;
            case PersistentSpec set -> set.replicas() <= pods;
            case CronJobSpec cron -> cron.concurrencyPolicy() != ConcurrencyPolicy.Allow;
        };
    }

    private List<Pod> livePods(String collection) throws IOException {
        String selector = URLEncoder.encode(Marks.APP + "=" + workload.key().name(), StandardCharsets.UTF_8);
        String list = api.send("GET", collection + "?labelSelector=" + selector, "").succeeded();
        return ManifestObject.JSON.readTree(list).path("items").valueStream()
                .map(item -> ManifestObject.JSON.convertValue(item, Pod.class))
                .filter(pod -> new MarkedObject(pod).belongsTo(tenant, workload.key()) && !new PodFacts(pod).ended())
                .toList();
    }

    /** The dry run has no guard. If the next pod has one, the old guard's share is not freed. */
    private Pod asInDryRun(Pod pod) {
        if (workload.spec().orElseThrow().template().guard().isEmpty()) {
            return pod;
        }
        return new PodBuilder(pod).editSpec()
                .removeMatchingFromInitContainers(
                        container -> PodContainers.OWN_CONTAINERS.contains(container.getName()))
                .endSpec().build();
    }
}
