package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodePreference;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Scores nodes by the pod's preferred node affinity: the sum of the weights of the matching terms. */
final class NodeAffinityScore implements Score {
    @Override
    public int weight() {
        return 2;
    }

    @Override
    public long @Nullable [] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes) {
        if (pod.demands().preferredNodes().isEmpty()) {
            return null;
        }
        long[] marks = new long[nodes.size()];
        for (int i = 0; i < marks.length; i++) {
            for (NodePreference preference : pod.demands().preferredNodes()) {
                marks[i] += preference.query().matches(nodes.get(i).facts()) ? preference.weight() : 0;
            }
        }
        return Score.stretch(marks);
    }
}
