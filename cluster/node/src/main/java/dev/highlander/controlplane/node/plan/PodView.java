package dev.highlander.controlplane.node.plan;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything a decision about a pod depends on.
 *
 * @param pod         as the API server has it
 * @param containers  as the runtime has them, by name
 * @param health      what probes say of running containers, by name
 * @param obstacles   what kept containers from starting, by name
 * @param preparation what keeps the whole pod from starting, such as a volume that cannot be made
 * @param refusal     why it is not run at all
 * @param prepared    whether everything containers need is there
 * @param startTime   when this node took the pod on
 * @param address     the node's address
 * @param podAddress  the pod's address
 * @param scheme      of container ids, such as {@code process}
 * @param lacks       what of the pod's wishes the machine cannot fulfil, in words; empty when nothing
 * @param excused     runs that ended because the node was shut down
 * @param now         wall time
 */
public record PodView(Pod pod, Map<String, ContainerHistory> containers, Map<String, Health> health,
        Map<String, Obstacle> obstacles, Optional<Obstacle> preparation, Optional<Refusal> refusal, boolean prepared,
        Instant startTime, String address, String podAddress,
        String scheme, String lacks, Set<Attempt> excused, Instant now) {

    /** The reason of a pod that a shutdown has failed. */
    static final String TERMINATED = "Terminated";

    /** A container that a node shutdown stopped has not completed. If its restart policy does not bring it back, the pod fails, as under a kubelet. */
    PodView failedIfInterrupted() {
        String policy = pod.getSpec().getRestartPolicy();
        String initPolicy = "Never".equals(policy) ? policy : "OnFailure";
        boolean interrupted = !excused.isEmpty() && refusal.isEmpty()
                && (pod.getSpec().getContainers().stream().anyMatch(main -> staysInterrupted(main, policy))
                        || Stream.ofNullable(pod.getSpec().getInitContainers()).flatMap(List::stream)
                                .anyMatch(init -> !Lifecycle.sidecar(init) && staysInterrupted(init, initPolicy)));
        return interrupted
                ? new PodView(pod, containers, health, obstacles, preparation,
                        Optional.of(new Refusal(TERMINATED, "Pod was stopped because its node shut down.")), prepared,
                        startTime, address, podAddress, scheme, lacks, excused, now)
                : this;
    }

    private boolean staysInterrupted(Container container, String policy) {
        ContainerHistory history = containers.get(container.getName());
        return history != null && history.current() instanceof ContainerState.Exited exited
                && excused.contains(exited.attempt())
                && ("Never".equals(policy) || ("OnFailure".equals(policy) && exited.exitCode() == 0));
    }
}
