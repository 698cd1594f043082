package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;

/** Scores nodes by the mean fraction of CPU and memory that would remain free with the pod placed. */
final class LeastAllocated implements Score {
    @Override
    public int weight() {
        return 1;
    }

    @Override
    public long[] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes) {
        long[] marks = new long[nodes.size()];
        for (int i = 0; i < marks.length; i++) {
            NodeState node = nodes.get(i);
            marks[i] = (spare(node.allocatableMilliCpu(), node.assumedMilliCpu() + pod.demands().assumed().milliCpu())
                    + spare(node.allocatableMemory(), node.assumedMemory() + pod.demands().assumed().memory())) / 2;
        }
        return marks;
    }

    private static long spare(long offered, long taken) {
        return offered <= taken ? 0 : (offered - taken) * BEST / offered;
    }
}
