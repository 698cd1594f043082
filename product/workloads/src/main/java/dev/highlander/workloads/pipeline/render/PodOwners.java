package dev.highlander.workloads.pipeline.render;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.PersistentSpec;
import dev.highlander.resources.PersistentVolume;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.runs.RunPolicy;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The objects for which the cluster's own controllers make pods. */
final class PodOwners {
    private PodOwners() {}

    static CronJob cronJob(WorkloadKey key, CronJobSpec spec, RenderIdentity identity) {
        PodShape shape = new PodShape(key, spec.template(), identity, Optional.empty(), List.of());
        CronJob cron = new CronJobBuilder().withMetadata(shape.metadata(key.name())).withNewSpec()
                .withSchedule(CrontabSyntax.forKubernetes(spec.schedule())).withTimeZone(spec.timeZone().orElse(null))
                .withSuspend(spec.template().suspend())
                .withNewJobTemplate().withNewMetadata().withLabels(shape.podLabels())
                .withAnnotations(shape.annotations()).endMetadata().withNewSpec()
                // Unless told so, a job makes its next pod while the last one still ends.
                .withPodReplacementPolicy("Failed")
                .withTemplate(ServerFields.applyTo(HostPod.of(shape.pod(spec.restartPolicy()), spec), spec))
                .endSpec().endJobTemplate().endSpec().build();
        RunPolicy.write(key, spec, cron);
        return cron;
    }

    static Deployment deployment(WorkloadKey key, ServiceSpec spec, RenderIdentity identity) {
        PodShape shape = new PodShape(key, spec.template(), identity,
                HealthCheck.of(spec.template(), spec.healthCheckPath(), spec.healthCheckPort(),
                        spec.readinessTimeout()),
                List.of());
        return new DeploymentBuilder().withMetadata(shape.metadata(key.name())).withNewSpec()
                .withReplicas(replicas(spec.template(), spec.replicas()))
                .withNewStrategy().withType(spec.strategy().name()).endStrategy()
                .withProgressDeadlineSeconds(deadline(spec.readinessTimeout()))
                .withNewSelector().withMatchLabels(selector(key)).endSelector()
                .withTemplate(shape.pod(RestartPolicy.Always))
                .endSpec().build();
    }

    static StatefulSet statefulSet(WorkloadKey key, PersistentSpec spec, RenderIdentity identity) {
        PodShape shape = new PodShape(key, spec.template(), identity,
                HealthCheck.of(spec.template(), spec.healthCheckPath(), spec.healthCheckPort(),
                        spec.readinessTimeout()),
                spec.persistentVolumes());
        return new StatefulSetBuilder().withMetadata(shape.metadata(key.name())).withNewSpec()
                .withReplicas(replicas(spec.template(), spec.replicas()))
                .withServiceName(spec.serviceName().orElse(key.name()))
                .withNewSelector().withMatchLabels(selector(key)).endSelector()
                .withTemplate(shape.pod(RestartPolicy.Always))
                .withVolumeClaimTemplates(spec.persistentVolumes().stream().map(PodOwners::claim).toList())
                .endSpec().build();
    }

    /** Selects the pods of a workload, and not those of another kind that has the same name. */
    static Map<String, String> selector(WorkloadKey key) {
        // In order, so that the same workload is the same text, and has the same fingerprint, in every process.
        return new TreeMap<>(Map.of(Marks.APP, key.name(), Marks.KIND, key.kind().type()));
    }

    private static int replicas(PodTemplate template, int wanted) {
        return template.suspend() ? 0 : wanted;
    }

    private static int deadline(Duration timeout) {
        return Math.toIntExact(Math.max(1, timeout.toSeconds()));
    }

    private static PersistentVolumeClaim claim(PersistentVolume volume) {
        return new PersistentVolumeClaimBuilder().withNewMetadata().withName(volume.name()).endMetadata().withNewSpec()
                .withAccessModes("ReadWriteOnce").withStorageClassName(volume.storageClassName().orElse(null))
                .withNewResources().addToRequests("storage", new Quantity(volume.size())).endResources().endSpec()
                .build();
    }
}
