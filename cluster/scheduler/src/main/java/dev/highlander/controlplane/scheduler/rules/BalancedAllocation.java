package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Resources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prefers nodes whose CPU and memory utilization would be balanced, like NodeResourcesBalancedAllocation. The score
 * falls with the deviation of the two fractions from their mean. Skips pods that request neither.
 */
final class BalancedAllocation implements Score {
    @Override
    public int weight() {
        return 1;
    }

    @Override
    public long @Nullable [] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes) {
        Resources wanted = pod.demands().requests();
        if (wanted.milliCpu() == 0 && wanted.memory() == 0) {
            return null;
        }
        long[] marks = new long[nodes.size()];
        for (int i = 0; i < marks.length; i++) {
            NodeState node = nodes.get(i);
            double cpu = share(node.allocatableMilliCpu(), node.requestedMilliCpu() + wanted.milliCpu());
            double memory = share(node.allocatableMemory(), node.requestedMemory() + wanted.memory());
            marks[i] = (long) ((1 - Math.abs(cpu - memory) / 2) * BEST);
        }
        return marks;
    }

    private static double share(long offered, long taken) {
        return offered == 0 ? 1 : Math.min(1, (double) taken / offered);
    }
}
