package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.rules.ClusterEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Why a pod is unschedulable, like kube-scheduler's {@code FitError}.
 *
 * @param nodes the total number of nodes
 * @param obstacle a PreFilter failure that applies to all nodes; empty if there is none
 * @param reasons the number of rejected nodes per reason
 * @param helpedBy the events that may make the pod schedulable
 * @param emptiable the nodes on which preemption might help
 */
record FitError(int nodes, String obstacle, Map<String, Integer> reasons, Set<ClusterEvent> helpedBy,
        List<String> emptiable) {

    /** Returns the message in kube-scheduler's format. */
    String message() {
        if (nodes == 0) {
            return "no nodes available to schedule pods";
        }
        return obstacle.isEmpty()
                ? counted(nodes, reasons)
                : "0/" + nodes + " nodes are available: " + obstacle + ".";
    }

    /** Formats the node count per reason. Sorted as strings, as in Kubernetes, so that the message is stable. */
    static String counted(int nodes, Map<String, Integer> reasons) {
        TreeSet<String> counted = new TreeSet<>();
        reasons.forEach((reason, count) -> {
            if (count > 0) {
                counted.add(count + " " + reason);
            }
        });
        return "0/" + nodes + " nodes are available: " + String.join(", ", counted) + ".";
    }
}
