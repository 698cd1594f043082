package dev.highlander.workloads.guard.pod;

import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.DeploymentStrategy;
import io.fabric8.kubernetes.api.model.apps.DeploymentStrategyBuilder;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How many pods of a guarded workload exist at once. Any pod can be guarded as one pod that stops before the next starts. A second pod can wait beside
 * it only if the main container is the only active one: a waiting pod would otherwise not be ready, and would start on what its init containers
 * prepared long before.
 *
 * @param keepsOldPod whether an update starts the new pod first, and the old one takes the lease back if the new program fails
 * @param warnings why it is not what was asked for
 */
public record GuardShape(int standbys, boolean keepsOldPod, List<String> warnings) {
    public GuardShape {
        warnings = List.copyOf(warnings);
    }

    /**
     * What a pod that is not guarded yet gets of what it asks for.
     *
     * @param passiveField where the user declares containers passive
     */
    public static GuardShape of(PodSpec pod, Container main, Set<String> passive, int standbys, boolean keepOldPod,
            String passiveField) {
        List<String> active = PodContainers.all(pod).map(Container::getName)
                .filter(name -> !name.equals(main.getName()) && !passive.contains(name)).toList();
        if ((standbys > 0 || keepOldPod) && !active.isEmpty()) {
            return new GuardShape(0, false,
                    List.of("no standby" + (keepOldPod ? ", and an update stops the old pod first" : "")
                            + ": container " + String.join(", ", active)
                            + " must not run in a second pod. If that is harmless, list it in " + passiveField));
        }
        if (standbys > 0 && PodContainers.neverRestarts(pod, main) && readsConfigurationAtStart(pod, main)) {
            return new GuardShape(0, keepOldPod,
                    List.of("no standby: container " + main.getName() + " would start with outdated values of its"
                            + " Secrets or ConfigMaps, because restartPolicy is `Never`; mount them as volumes"));
        }
        return new GuardShape(standbys, keepOldPod, List.of());
    }

    /** Whether the kubelet gives a container values of Secrets or ConfigMaps that it updates only when the container restarts. */
    public static boolean readsConfigurationAtStart(PodSpec pod, Container container) {
        List<String> volumes = pod.getVolumes().stream().filter(
                volume -> volume.getSecret() != null || volume.getConfigMap() != null || volume.getProjected() != null)
                .map(volume -> String.valueOf(volume.getName())).toList();
        return !container.getEnvFrom().isEmpty()
                || container.getEnv().stream().flatMap(variable -> Stream.ofNullable(variable.getValueFrom()))
                        .anyMatch(source -> source.getSecretKeyRef() != null || source.getConfigMapKeyRef() != null)
                || container.getVolumeMounts().stream()
                        .anyMatch(mount -> volumes.contains(String.valueOf(mount.getName()))
                                && (mount.getSubPath() != null || mount.getSubPathExpr() != null));
    }

    /** Of a Deployment. Not {@code Recreate}: that waits for a pod on a lost node, and server-side apply rejects it over a defaulted strategy. */
    public DeploymentStrategy strategy() {
        int surge = keepsOldPod ? 1 : 0;
        return new DeploymentStrategyBuilder().withType("RollingUpdate").withNewRollingUpdate()
                .withMaxSurge(new IntOrString(surge)).withMaxUnavailable(new IntOrString(1 - surge)).endRollingUpdate()
                .build();
    }
}
