package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A filter plugin: decides which nodes can run a pod. */
public interface Filter {
    /** Returns why the pod cannot run on any node, or null if that depends on the node. */
    default @Nullable String obstacle(PodFacts pod, Cluster cluster) {
        return null;
    }

    /**
     * Precomputes the per-node check for a pod, like PreFilter.
     *
     * @return the check, valid until the cluster changes; null if the filter does not apply to this pod
     */
    @Nullable
    Test prepare(PodFacts pod, Cluster cluster);

    /**
     * Returns the events that may resolve this filter's rejections. A node-local filter returns only
     * {@link ClusterEvent#ROOM}.
     */
    Set<ClusterEvent> helpedBy();

    /** Whether adding or removing {@code other} can change the result for {@code pod} on nodes other than its own. */
    default boolean heeds(PodFacts pod, PodFacts other, Cluster cluster) {
        return false;
    }

    /** The per-node check for one pod. */
    @FunctionalInterface
    interface Test {
        /** Returns why the node is rejected, or null if it passes. */
        @Nullable
        Refusal refuse(NodeState node);
    }

    /**
     * Why a node is rejected.
     *
     * @param reasons one or more of kube-scheduler's messages
     * @param evictionHelps whether preemption could resolve it
     */
    record Refusal(List<String> reasons, boolean evictionHelps) {
        static Refusal lasting(String reason) {
            return new Refusal(List.of(reason), false);
        }

        static Refusal passing(String reason) {
            return new Refusal(List.of(reason), true);
        }
    }
}
