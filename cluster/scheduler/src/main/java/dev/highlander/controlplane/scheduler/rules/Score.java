package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A score plugin: ranks the feasible nodes for a pod. */
public interface Score {
    /** The maximum score. The minimum is 0. */
    long BEST = 100;

    /** All score plugins. */
    List<Score> ALL = List.of(new TaintScore(), new NodeAffinityScore(), new SpreadScore(), new SiblingScore(),
            new PodAffinityScore(),
            new LeastAllocated(),
            new BalancedAllocation());

    /** Returns the plugin's weight in a node's total score. */
    int weight();

    /**
     * Scores the nodes.
     *
     * @param nodes the feasible nodes, at least two
     * @return a score from 0 to {@link #BEST} for each node, in order; null if the plugin has no preference
     */
    long @Nullable [] marks(PodFacts pod, Cluster cluster, List<NodeState> nodes);

    /** Normalizes non-negative scores in place, so that the highest becomes {@link #BEST}. All zeros stay unchanged. */
    static long[] stretch(long[] marks) {
        long largest = 0;
        for (long mark : marks) {
            largest = Math.max(largest, mark);
        }
        for (int i = 0; i < marks.length && largest > 0; i++) {
            marks[i] = marks[i] * BEST / largest;
        }
        return marks;
    }
}
