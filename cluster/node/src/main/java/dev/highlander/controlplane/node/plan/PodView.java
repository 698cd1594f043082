package dev.highlander.controlplane.node.plan;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.reconcile.internal.Deadlines;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The input of {@link PodPlan#decide}.
 *
 * @param pod the pod from the API server
 * @param containers the runtime's container states, by name
 * @param health the probe results of running containers, by name
 * @param obstacles why containers could not start, by name
 * @param preparation what blocks the whole pod, such as a volume failure
 * @param refusal why the pod was rejected or evicted
 * @param prepared whether the pod is ready to start containers
 * @param startTime when this node accepted the pod
 * @param address the host IP
 * @param podAddress the pod IP
 * @param scheme the scheme of container IDs, such as {@code process}
 * @param lacks describes the requested features that the machine lacks; empty if none
 * @param excused the attempts that a node shutdown terminated
 * @param now the wall clock time
 * @param beforeReboot the attempts that ran before the machine's last reboot
 * @param deadlines the ends of the pod's waits
 */
public record PodView(Pod pod, Map<String, ContainerHistory> containers, Map<String, Health> health,
        Map<String, Obstacle> obstacles, Optional<Obstacle> preparation, Optional<Refusal> refusal, boolean prepared,
        Instant startTime, String address, String podAddress,
        String scheme, String lacks, Set<Attempt> excused, Instant now, Set<Attempt> beforeReboot,
        Deadlines deadlines) {

    /** The reason of a pod that a shutdown has failed. */
    static final String TERMINATED = "Terminated";

    /** On a machine that has not rebooted. */
    public PodView(Pod pod, Map<String, ContainerHistory> containers, Map<String, Health> health,
            Map<String, Obstacle> obstacles, Optional<Obstacle> preparation, Optional<Refusal> refusal,
            boolean prepared,
            Instant startTime, String address, String podAddress, String scheme, String lacks, Set<Attempt> excused,
            Instant now) {
        this(pod, containers, health, obstacles, preparation, refusal, prepared, startTime, address, podAddress, scheme,
                lacks, excused, now, Set.of(), Deadlines.WALL_CLOCK);
    }

    /** A container that a node shutdown stopped has not completed. If its restart policy does not bring it back, the pod fails, as under a kubelet. */
    PodView failedIfInterrupted() {
        String policy = pod.getSpec().getRestartPolicy();
        String initPolicy = "Never".equals(policy) ? policy : "OnFailure";
        boolean interrupted = !excused.isEmpty() && refusal.isEmpty()
                && (pod.getSpec().getContainers().stream().anyMatch(main -> staysInterrupted(main, policy))
                        || Stream.ofNullable(pod.getSpec().getInitContainers()).flatMap(List::stream)
                                .anyMatch(init -> !Lifecycle.sidecar(init) && staysInterrupted(init, initPolicy)));
        return interrupted || (refusal.isEmpty() && "Never".equals(policy) && wasStartingAtReboot())
                ? new PodView(pod, containers, health, obstacles, preparation,
                        Optional.of(new Refusal(TERMINATED, "Pod was stopped because its node shut down.")), prepared,
                        startTime, address, podAddress, scheme, lacks, excused, now, beforeReboot, deadlines)
                : this;
    }

    /** A power cut can lose the files of an attempt that has just started, so a container without any may have run. */
    private boolean wasStartingAtReboot() {
        return containers.values().stream().anyMatch(history -> beforeReboot.contains(history.current().attempt()))
                && pod.getSpec().getContainers().stream().anyMatch(main -> !containers.containsKey(main.getName()));
    }

    private boolean staysInterrupted(Container container, String policy) {
        ContainerHistory history = containers.get(container.getName());
        return history != null && history.current() instanceof ContainerState.Exited exited
                && excused.contains(exited.attempt())
                && ("Never".equals(policy) || ("OnFailure".equals(policy) && exited.exitCode() == 0));
    }
}
