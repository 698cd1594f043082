package dev.highlander.workloads.pipeline.render;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Renders workloads as Kubernetes objects, as their authors wrote them. Fingerprints are taken of this form, and a changed fingerprint replaces pods, so it
 * must stay the same from version to version. What the controller adds of its own belongs in {@link Safeguards}.
 */
public final class Renderer {
    private Renderer() {}

    /**
     * The objects that carry a workload out.
     *
     * @param workload what is wanted; with its spec at hand
     * @param identity who renders it
     * @return the main object first: a Pod, CronJob, Deployment or StatefulSet
     */
    public static List<Rendered> desired(Workload workload, RenderIdentity identity) {
        return objects(workload, identity).stream().map(Rendered::of).toList();
    }

    /**
     * The same with the fingerprints that this very workload had before.
     *
     * @param fingerprints in the order of the objects
     */
    public static List<Rendered> desired(Workload workload, RenderIdentity identity, List<String> fingerprints) {
        List<HasMetadata> objects = objects(workload, identity);
        return IntStream.range(0, objects.size())
                .mapToObj(i -> new Rendered(objects.get(i), fingerprints.get(i))).toList();
    }

    static List<HasMetadata> objects(Workload workload, RenderIdentity identity) {
        WorkloadSpec spec = workload.spec()
                .orElseThrow(() -> new IllegalArgumentException(
                        workload.key() + " refers to a spec that was not looked up"));
        WorkloadKey key = workload.key();
        return WorkloadGuard.mark(switch (spec) {
            case ProcessSpec process -> List.of(pod(key, process, identity));
            case CronJobSpec cron -> List.of(PodOwners.cronJob(key, cron, identity));
            case ServiceSpec service ->
                Stream.<HasMetadata>concat(Stream.of(PodOwners.deployment(key, service, identity)),
                        ServiceShape.of(key, service, identity).stream()).toList();
            case PersistentSpec set -> List.of(PodOwners.statefulSet(key, set, identity),
                    ServiceShape.of(key, set, identity));
        }, spec, identity);
    }

    /** A process is one pod, whose name is a function of the workload's, so that a second one cannot exist. */
    private static Pod pod(WorkloadKey key, ProcessSpec spec, RenderIdentity identity) {
        PodShape shape = new PodShape(key, spec.template(), identity, Optional.empty(), List.of());
        PodTemplateSpec template = ServerFields.applyTo(HostPod.of(shape.pod(spec.restartPolicy()), spec), spec);
        HostPod.annotate(template, spec);
        Map<String, String> labels = new TreeMap<>(template.getMetadata().getLabels());
        labels.put(Marks.CONTROLLER_ID, identity.controllerId());
        Pod pod = new Pod();
        pod.setMetadata(new ObjectMetaBuilder(template.getMetadata()).withName(Marks.podName(key.name()))
                .withNamespace(key.namespace())
                .withLabels(labels).build());
        pod.setSpec(template.getSpec());
        return pod;
    }
}
