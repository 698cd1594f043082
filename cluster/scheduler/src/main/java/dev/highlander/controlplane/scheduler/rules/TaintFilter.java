package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Taint;
import java.util.Set;

/** Rejects nodes with a NoSchedule or NoExecute taint that the pod does not tolerate. */
final class TaintFilter implements Filter {
    @Override
    public Test prepare(PodFacts pod, Cluster cluster) {
        return node -> {
            Taint taint = node.isRestricted() ? pod.demands().keptOutBy(node.facts()) : null;
            return taint == null
                    ? null
                    : Refusal.lasting("node(s) had untolerated taint {" + taint.key() + ": " + taint.value() + "}");
        };
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return Set.of(ClusterEvent.ROOM);
    }
}
