package dev.highlander.workloads.base.objects;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.pod.GateCommand;
import dev.highlander.guard.internal.pod.GuardedContainer;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the guard covers of a pod, by the containers' names. Installer and agent are left out.
 *
 * @param passive those that the user lets run without the lease
 * @param unguarded the others that run without it: their entry point was unknown, a webhook has added them, or an earlier version has guarded the pod
 * @param unguardedWriters those of them that can write a volume which outlives the pod
 */
public record PodContainers(List<String> guarded, List<String> passive, List<String> unguarded,
        List<String> unguardedWriters) {
    /** The annotation of a pod that lists its passive containers, separated by commas. */
    public static final String PASSIVE = "highlander.plexobject.io/passive";
    /** The name of the init container that installs the gate. */
    public static final String INSTALLER = "highlander-gate";
    /** The name of the agent's container. */
    public static final String AGENT = "highlander-guard";
    /** The containers that the guard adds. */
    public static final List<String> OWN_CONTAINERS = List.of(INSTALLER, AGENT);

    /** Of a guarded pod or template of any version. */
    public static PodContainers of(@Nullable ObjectMeta metadata, PodSpec pod) {
        Set<String> declared = declaredPassive(metadata);
        Predicate<Container> unguarded = container -> !isGated(container) && !declared.contains(container.getName());
        return new PodContainers(names(pod, PodContainers::isGated),
                names(pod, container -> !isGated(container) && declared.contains(container.getName())),
                names(pod, unguarded), names(pod, unguarded.and(container -> writesVolume(pod, container))));
    }

    /** Whether the agent has refused to resume a pod, because it has lost the lease to another pod after its init containers ran. */
    public static boolean mustBeReplaced(Pod pod) {
        boolean prepares = pod.getSpec().getInitContainers().stream()
                .anyMatch(container -> isGated(container) && !isSidecar(container));
        return prepares && Stream.ofNullable(pod.getStatus())
                .flatMap(status -> Stream.concat(status.getInitContainerStatuses().stream(),
                        status.getContainerStatuses().stream()))
                .flatMap(status -> Stream.concat(Stream.ofNullable(status.getState()),
                        Stream.ofNullable(status.getLastState())))
                .flatMap(state -> Stream.ofNullable(state.getTerminated()))
                .anyMatch(ended -> Integer.valueOf(GuardedContainer.POD_OUTDATED).equals(ended.getExitCode()));
    }

    /** The names in a list that commas separate. */
    public static Set<String> split(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Init containers first. */
    public static Stream<Container> all(PodSpec pod) {
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream());
    }

    public static Set<String> declaredPassive(@Nullable ObjectMeta metadata) {
        return split(metadata == null || metadata.getAnnotations() == null
                ? ""
                : metadata.getAnnotations().getOrDefault(PASSIVE, ""));
    }

    public static boolean isSidecar(Container initContainer) {
        return "Always".equals(initContainer.getRestartPolicy());
    }

    /** Whether a container's program runs under the gate. */
    public static boolean isGated(Container container) {
        return GateCommand.startsGate(PodLayout.TOOLS,
                Stream.concat(container.getCommand().stream(), container.getArgs().stream()).toList());
    }

    /** Whether the kubelet leaves a container stopped after a failure. Since Kubernetes 1.35 it may have a policy of its own. */
    public static boolean neverRestarts(PodSpec pod, Container container) {
        return "Never"
                .equals(container.getRestartPolicy() == null ? pod.getRestartPolicy() : container.getRestartPolicy());
    }

    private static List<String> names(PodSpec pod, Predicate<Container> test) {
        return all(pod).filter(test).map(Container::getName)
                .filter(name -> !OWN_CONTAINERS.contains(name)).toList();
    }

    /** A mount without a volume in a template is a StatefulSet's claim. */
    private static boolean writesVolume(PodSpec pod, Container container) {
        return Stream.concat(
                container.getVolumeMounts().stream().filter(mount -> !Boolean.TRUE.equals(mount.getReadOnly()))
                        .map(mount -> String.valueOf(mount.getName())),
                container.getVolumeDevices().stream().map(device -> String.valueOf(device.getName())))
                .anyMatch(name -> pod.getVolumes().stream()
                        .noneMatch(volume -> name.equals(volume.getName()) && keepsNoWrites(volume)));
    }

    private static boolean keepsNoWrites(Volume volume) {
        return volume.getEmptyDir() != null || volume.getConfigMap() != null || volume.getSecret() != null
                || volume.getProjected() != null || volume.getDownwardAPI() != null || volume.getImage() != null
                || (volume.getCsi() != null && Boolean.TRUE.equals(volume.getCsi().getReadOnly()))
                || (volume.getPersistentVolumeClaim() != null
                        && Boolean.TRUE.equals(volume.getPersistentVolumeClaim().getReadOnly()));
    }
}
