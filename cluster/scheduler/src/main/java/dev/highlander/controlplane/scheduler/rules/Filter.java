package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A rule about which nodes may run a pod. */
public interface Filter {
    /** Why no node at all will do, whatever nodes there are; null when it depends on the node. */
    default @Nullable String obstacle(PodFacts pod, Cluster cluster) {
        return null;
    }

    /**
     * Works out, once for a pod, what is asked of each node.
     *
     * @return the question, valid until the cluster changes; or null when the rule has nothing to say on this pod
     */
    @Nullable
    Test prepare(PodFacts pod, Cluster cluster);

    /**
     * The changes that may let a pod in that this filter refused everywhere: {@link ClusterEvent#ROOM} and nothing else for a filter that
     * looks at a node and its pods alone.
     */
    Set<ClusterEvent> helpedBy();

    /** Whether the question on a pod may change when another one comes to a node or leaves it, beyond that node. */
    default boolean heeds(PodFacts pod, PodFacts other, Cluster cluster) {
        return false;
    }

    /** What is asked of each node. */
    @FunctionalInterface
    interface Test {
        /** Why the node is refused, or null when it is not. */
        @Nullable
        Refusal refuse(NodeState node);
    }

    /**
     * Why a node is refused.
     *
     * @param reasons one or more, in Kubernetes' words
     * @param evictionHelps whether taking other pods off the node could change it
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
