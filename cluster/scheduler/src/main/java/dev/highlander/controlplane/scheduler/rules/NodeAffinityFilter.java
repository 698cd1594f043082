package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rejects nodes that do not match the pod's node selector and required node affinity. */
final class NodeAffinityFilter implements Filter {
    private static final Refusal REFUSAL = Refusal.lasting("node(s) didn't match Pod's node affinity/selector");

    @Override
    public @Nullable Test prepare(PodFacts pod, Cluster cluster) {
        if (pod.demands().nodeSelector().isEmpty() && pod.demands().requiredNodes() == null) {
            return null;
        }
        return node -> pod.demands().admit(node.facts()) ? null : REFUSAL;
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return Set.of(ClusterEvent.ROOM);
    }
}
