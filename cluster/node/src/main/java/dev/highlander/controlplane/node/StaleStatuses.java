package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;

/** Tells which stored statuses hide the end of a program, as they do after its node was down. Pure. */
final class StaleStatuses {
    private StaleStatuses() {}

    /** {@code containers} is what the runtime has of the pod, by name. */
    static boolean hidesAnEnd(Pod pod, Map<String, ContainerHistory> containers) {
        if (pod.getStatus() == null || PodReconciler.ended(pod)) {
            return false;
        }
        if (pod.getStatus().getContainerStatuses().isEmpty()) {
            // A run's first status is delayed, so it can end without one.
            return containers.values().stream().anyMatch(history -> history.current() instanceof ContainerState.Exited);
        }
        for (ContainerStatus status : pod.getStatus().getContainerStatuses()) {
            ContainerHistory history = containers.get(status.getName());
            boolean runs = history != null && history.current() instanceof ContainerState.Running running
                    && Integer.valueOf(running.attempt().number()).equals(status.getRestartCount());
            if (status.getState() != null && status.getState().getRunning() != null && !runs) {
                return true;
            }
        }
        return false;
    }
}
