package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Taint;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rejects cordoned nodes, unless the pod tolerates the unschedulable taint (NodeUnschedulable). */
final class UnschedulableFilter implements Filter {
    private static final Taint TAINT = new Taint("node.kubernetes.io/unschedulable", "", "NoSchedule");
    private static final Refusal REFUSAL = Refusal.lasting("node(s) were unschedulable");

    @Override
    public @Nullable Test prepare(PodFacts pod, Cluster cluster) {
        return pod.demands().tolerate(TAINT)
                ? null
                : node -> node.isRestricted() && node.facts().cordoned() ? REFUSAL : null;
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return Set.of(ClusterEvent.ROOM);
    }
}
