package dev.highlander.workloads.simulation;

import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardShape;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.injected.manifest.Manifests;
import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * A workload and its cluster.
 *
 * @param startSeconds how long its program takes to become ready
 */
record Shape(boolean injected, boolean standby, Placement placement, int startSeconds, boolean controller, int nodes,
        boolean zoneLabels) {
    static final String LEASE_NAME = "guard.deployment.web";
    static final Duration LEASE = Duration.ofSeconds(15);
    static final KubernetesSerialization JSON = new KubernetesSerialization();
    private static final Map<String, List<PodTemplateSpec>> TEMPLATES = new ConcurrentHashMap<>();

    enum Placement {
        FREE(""), PINNED("nodeSelector: {kubernetes.io/hostname: node-0},"),
        READ_WRITE_ONCE("volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],");

        private final String yaml;

        Placement(String yaml) {
            this.yaml = yaml;
        }
    }

    static Shape of(RandomGenerator random) {
        boolean injected = random.nextBoolean();
        Placement placement = Placement.values()[Math.max(0, random.nextInt(5) - 2)];
        return new Shape(injected, placement != Placement.READ_WRITE_ONCE && random.nextBoolean(), placement,
                List.of(0, 0, 0, 0, 0, 200, 200, 1200).get(random.nextInt(8)), !injected || random.nextInt(3) > 0,
                random.nextBoolean() ? 3 : 6, true);
    }

    /** The template of each pod that is to exist, as the product writes it. Not to be changed. */
    List<PodTemplateSpec> templates() {
        return TEMPLATES.computeIfAbsent(injected + " " + standby + " " + placement, _ -> {
            String manifest = """
                    {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %s, selector: {matchLabels: {app: web}},
                      strategy: {type: Recreate}, template: {metadata: {labels: {app: web}}, spec: {%s
                        containers: [{name: web, image: web, command: [serve], readinessProbe: {exec: {command: [check]}}}]}}}}
                    """
                    .formatted(standby ? 2 : 1, placement.yaml);
            List<PodTemplateSpec> templates = injected ? inject(manifest) : declare(manifest);
            templates.forEach(template -> trim(template.getSpec()));
            return templates;
        });
    }

    private static List<PodTemplateSpec> inject(String manifest) {
        List<?> objects = JSON.unmarshal(new Manifests().inject("---\n" + manifest));
        return objects.stream().filter(Deployment.class::isInstance)
                .map(object -> ((Deployment) object).getSpec().getTemplate()).toList();
    }

    private List<PodTemplateSpec> declare(String manifest) {
        PodTemplateSpec template = JSON.unmarshal("---\n" + manifest, Deployment.class).getSpec().getTemplate();
        List<String> _ = GuardTemplate.applyTo(template, template.getSpec().getContainers().getFirst(),
                new GuardSettings(LEASE_NAME, LEASE, false, standby, "", "guard", Optional.empty()),
                new GuardShape(standby ? 1 : 0, standby, List.of()), Set.of(), Map.of(), Optional.empty());
        template.getSpec().setSchedulingGates(List.of(new PodSchedulingGate(Marks.GATE)));
        return Collections.nCopies(standby ? 2 : 1, template);
    }

    /** Agents parse their pods every few seconds, so what nobody reads is left out. */
    private static void trim(PodSpec pod) {
        pod.setAffinity(null);
        pod.setVolumes(pod.getVolumes().stream().filter(volume -> volume.getPersistentVolumeClaim() != null).toList());
        PodContainers.all(pod).forEach(container -> {
            container.setVolumeMounts(List.of());
            container.setSecurityContext(null);
            container.setResources(null);
            container.setEnv(container.getEnv().stream().filter(variable -> variable.getValue() != null).toList());
        });
    }
}
