package dev.highlander.workloads.pipeline.render;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.PersistentVolume;
import dev.highlander.resources.PodTemplate;
import dev.highlander.resources.Port;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.Script;
import dev.highlander.resources.Sidecar;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.schema.RecordWriter;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The pod that a workload's template describes: the part that all kinds share. */
final class PodShape {
    private static final JsonMapper KUBERNETES = new JsonMapper();

    private final WorkloadKey key;
    private final PodTemplate template;
    private final RenderIdentity identity;
    private final Optional<HealthCheck> health;
    private final List<PersistentVolume> claims;

    /**
     * @param health how the main container says that it is well, if it does
     * @param claims volumes that a StatefulSet gives to each pod
     */
    PodShape(WorkloadKey key, PodTemplate template, RenderIdentity identity, Optional<HealthCheck> health,
            List<PersistentVolume> claims) {
        this.key = key;
        this.template = template;
        this.identity = identity;
        this.health = health;
        this.claims = claims;
    }

    /** The metadata of each of the workload's objects. */
    ObjectMeta metadata(String name) {
        return new ObjectMetaBuilder()
                .withName(name)
                .withNamespace(key.namespace())
                .withLabels(labels())
                .withAnnotations(annotations())
                .build();
    }

    /** The workload's labels and over them ours, by which the controller finds its objects. */
    Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>(template.labels());
        labels.put(Marks.APP, key.name());
        labels.put(Marks.MANAGED_BY, Marks.MANAGER);
        labels.put(Marks.CONTROLLER_ID, identity.controllerId());
        labels.put(Marks.CLUSTER_NAME, identity.clusterName());
        labels.put(Marks.TENANT, identity.tenant());
        labels.put(Marks.KIND, key.kind().type());
        return labels;
    }

    /** The same without the leader's id and epoch, for pod templates, where each change would restart the pods. */
    Map<String, String> podLabels() {
        Map<String, String> labels = labels();
        labels.remove(Marks.CONTROLLER_ID);
        return labels;
    }

    Map<String, String> annotations() {
        Map<String, String> annotations = new TreeMap<>(template.annotations());
        annotations.keySet().removeIf(name -> name.startsWith("highlander.plexobject.io/"));
        return annotations;
    }

    /** The pod, with the short fields merged over {@code template} if there is one. */
    PodTemplateSpec pod(RestartPolicy policy) {
        ObjectMeta metadata = new ObjectMetaBuilder().withLabels(podLabels()).withAnnotations(annotations()).build();
        PodTemplateSpec pod = new PodTemplateSpec(metadata, renderSpec(policy));
        if (template.template().isPresent()) {
            pod = TemplateMerge.merge(template.template().get(), pod);
        }
        if (template.labels().containsKey(Copies.LABEL)) {
            // A variable can refer only to earlier ones.
            PodTemplates.main(pod).getEnv()
                    .sort(Comparator.comparing(variable -> !Copies.VARIABLE.equals(variable.getName())));
        }
        return pod;
    }

    private PodSpec renderSpec(RestartPolicy policy) {
        List<Container> containers = new ArrayList<>();
        containers.add(renderMain());
        for (Sidecar sidecar : template.sidecars()) {
            containers.add(renderSidecar(sidecar));
        }
        return new PodSpecBuilder()
                .withRestartPolicy(policy.name())
                .withContainers(containers)
                .withVolumes(renderVolumes())
                .withNodeSelector(template.nodeSelector().isEmpty() ? null : new TreeMap<>(template.nodeSelector()))
                .withTerminationGracePeriodSeconds(seconds(template.terminationGracePeriod()))
                .withServiceAccountName(template.serviceAccountName().orElse(null))
                .withImagePullSecrets(convertAll(template.imagePullSecrets(), LocalObjectReference.class))
                .withTolerations(convertAll(template.tolerations(), Toleration.class))
                .withAffinity(convertIfPresent(template.affinity(), Affinity.class))
                .build();
    }

    private Container renderMain() {
        String name = template.mainContainer().map(Container::getName).orElse(Marks.DEFAULT_MAIN_CONTAINER);
        Script script = template.script().orElse(null);
        ContainerBuilder main = new ContainerBuilder()
                .withName(name)
                .withImage(template.image().isEmpty() ? null : template.image())
                .withCommand(script == null ? template.command() : script.command())
                .withArgs(script == null ? template.args() : script.args())
                .withWorkingDir(template.workingDir().orElse(null))
                .withEnv(renderEnv(template.env()))
                .withEnvFrom(convertAll(template.envFrom(), EnvFromSource.class))
                .withResources(renderResources(template.resources()))
                .withPorts(renderPorts(template.ports()))
                .withSecurityContext(convertIfPresent(template.securityContext(), SecurityContext.class))
                .withVolumeMounts(renderMainMounts());
        if (health.isPresent()) {
            main.withStartupProbe(health.get().startup());
            main.withReadinessProbe(health.get().readiness());
            main.withLivenessProbe(health.get().liveness());
        }
        template.startupProbe().ifPresent(main::withStartupProbe);
        template.readinessProbe().ifPresent(main::withReadinessProbe);
        template.livenessProbe().ifPresent(main::withLivenessProbe);
        template.lifecycle().ifPresent(main::withLifecycle);
        return main.build();
    }

    private List<VolumeMount> renderMainMounts() {
        List<VolumeMount> mounts = new ArrayList<>();
        for (String name : template.configMaps()) {
            mounts.add(mountReadOnly(configVolume(name), "/etc/config/" + name));
        }
        for (String name : template.secrets()) {
            mounts.add(mountReadOnly(secretVolume(name), "/etc/secrets/" + name));
        }
        for (PersistentVolume claim : claims) {
            mounts.add(new VolumeMountBuilder().withName(claim.name()).withMountPath(claim.mountPath()).build());
        }
        return mounts;
    }

    private Container renderSidecar(Sidecar sidecar) {
        List<VolumeMount> mounts = sidecar.volumeMounts().stream().map(this::renderSidecarMount).toList();
        return new ContainerBuilder()
                .withName(sidecar.name())
                .withImage(sidecar.image())
                .withCommand(sidecar.command())
                .withArgs(sidecar.args())
                .withEnv(renderEnv(sidecar.env()))
                .withResources(renderResources(sidecar.resources()))
                .withVolumeMounts(mounts)
                .withSecurityContext(convertIfPresent(sidecar.securityContext(), SecurityContext.class))
                .build();
    }

    private static <T> @Nullable T convertIfPresent(Optional<? extends Record> document, Class<T> type) {
        return document.isPresent() ? convert(document.get(), type) : null;
    }

    private static <T> List<T> convertAll(List<? extends Record> documents, Class<T> type) {
        return documents.stream().map(document -> convert(document, type)).toList();
    }

    /** Fields in Kubernetes' own schema are copied as they are. */
    private static <T> T convert(Record document, Class<T> type) {
        return KUBERNETES.convertValue(RecordWriter.write(document), type);
    }

    /** A sidecar names what the workload lists; a persistent volume keeps its own name, as its claim template demands. */
    private VolumeMount renderSidecarMount(Sidecar.Mount mount) {
        String volume = mount.name();
        if (template.configMaps().contains(mount.name())) {
            volume = configVolume(mount.name());
        } else if (template.secrets().contains(mount.name())) {
            volume = secretVolume(mount.name());
        }
        return new VolumeMountBuilder()
                .withName(volume)
                .withMountPath(mount.mountPath())
                .withReadOnly(mount.readOnly() ? true : null)
                .build();
    }

    private List<Volume> renderVolumes() {
        List<Volume> volumes = new ArrayList<>();
        for (String name : template.configMaps()) {
            volumes.add(new VolumeBuilder()
                    .withName(configVolume(name))
                    .withNewConfigMap().withName(name).endConfigMap()
                    .build());
        }
        for (String name : template.secrets()) {
            volumes.add(new VolumeBuilder()
                    .withName(secretVolume(name))
                    .withNewSecret().withSecretName(name).endSecret()
                    .build());
        }
        return volumes;
    }

    // By position, because a volume's name is a label of 63 letters and a ConfigMap's a subdomain of 253.
    private String configVolume(String name) {
        return "config-" + template.configMaps().indexOf(name);
    }

    private String secretVolume(String name) {
        return "secret-" + template.secrets().indexOf(name);
    }

    private static VolumeMount mountReadOnly(String volume, String path) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path).withReadOnly(true).build();
    }

    /** Sorted, because an API server may hand a mapping back in another order than it was written. */
    private static List<EnvVar> renderEnv(Map<String, String> env) {
        List<EnvVar> variables = new ArrayList<>();
        new TreeMap<>(env).forEach((name, value) -> variables.add(new EnvVar(name, value, null)));
        return variables;
    }

    private static List<ContainerPort> renderPorts(List<Port> ports) {
        List<ContainerPort> rendered = new ArrayList<>();
        for (Port port : ports) {
            rendered.add(
                    new ContainerPortBuilder().withName(port.name()).withContainerPort(port.containerPort()).build());
        }
        return rendered;
    }

    private static ResourceRequirements renderResources(ResourceAmounts amounts) {
        return new ResourceRequirementsBuilder()
                .withRequests(quantities(amounts.cpuRequest(), amounts.memoryRequest()))
                .withLimits(quantities(amounts.cpuLimit(), amounts.memoryLimit()))
                .build();
    }

    private static Map<String, Quantity> quantities(Optional<String> cpu, Optional<String> memory) {
        Map<String, Quantity> quantities = new LinkedHashMap<>();
        cpu.ifPresent(amount -> quantities.put("cpu", new Quantity(amount)));
        memory.ifPresent(amount -> quantities.put("memory", new Quantity(amount)));
        return quantities;
    }

    /** Kubernetes counts whole seconds; a part of one is granted as a whole. */
    private static long seconds(Duration span) {
        return span.plusNanos(999_999_999).toSeconds();
    }
}
