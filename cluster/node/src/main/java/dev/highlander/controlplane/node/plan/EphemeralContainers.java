package dev.highlander.controlplane.node.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/** Reads a pod's ephemeral (debug) containers, which never restart and do not affect its phase or readiness. Pure. */
public final class EphemeralContainers {
    private EphemeralContainers() {}

    /** Returns a pod's ephemeral containers as ordinary container specs. */
    public static List<Container> of(Pod pod) {
        return all(pod).stream().map(EphemeralContainers::container).toList();
    }

    /** Returns an ephemeral container's targetContainerName, if any. */
    public static Optional<String> target(Pod pod, String name) {
        return all(pod).stream().filter(container -> name.equals(container.getName()))
                .map(EphemeralContainer::getTargetContainerName).filter(target -> target != null && !target.isEmpty())
                .findFirst();
    }

    private static List<EphemeralContainer> all(Pod pod) {
        List<EphemeralContainer> all = pod.getSpec().getEphemeralContainers();
        return all == null ? List.of() : all;
    }

    private static Container container(EphemeralContainer from) {
        return new ContainerBuilder().withName(from.getName()).withImage(from.getImage())
                .withImagePullPolicy(from.getImagePullPolicy()).withCommand(from.getCommand()).withArgs(from.getArgs())
                .withEnv(from.getEnv()).withEnvFrom(from.getEnvFrom()).withWorkingDir(from.getWorkingDir())
                .withVolumeMounts(from.getVolumeMounts()).withSecurityContext(from.getSecurityContext())
                .withStdin(from.getStdin()).withStdinOnce(from.getStdinOnce()).withTty(from.getTty()).build();
    }
}
