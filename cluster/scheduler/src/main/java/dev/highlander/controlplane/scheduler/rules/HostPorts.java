package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rejects nodes on which one of the pod's host ports is in use (NodePorts). */
final class HostPorts implements Filter {
    private static final Refusal REFUSAL = Refusal
            .passing("node(s) didn't have free ports for the requested pod ports");

    @Override
    public @Nullable Test prepare(PodFacts pod, Cluster cluster) {
        return pod.demands().ports().isEmpty() ? null : node -> node.portTaken(pod.demands().ports()) ? REFUSAL : null;
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return Set.of(ClusterEvent.ROOM);
    }
}
