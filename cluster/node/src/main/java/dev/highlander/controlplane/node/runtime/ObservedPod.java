package dev.highlander.controlplane.node.runtime;

import java.util.Map;

/**
 * A pod's state in the runtime.
 *
 * @param record the record stored when the pod was opened
 * @param containers the containers that were ever started, by name
 */
public record ObservedPod(PodRecord record, Map<String, ContainerHistory> containers) {
    public ObservedPod {
        containers = Map.copyOf(containers);
    }

    /** Whether any container is running or being created. */
    public boolean lives() {
        return containers.values().stream().anyMatch(history -> !(history.current() instanceof ContainerState.Exited));
    }
}
