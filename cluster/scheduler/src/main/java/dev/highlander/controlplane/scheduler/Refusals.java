package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.rules.ClusterEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Why no node takes a pod.
 *
 * @param nodes how many nodes there are
 * @param obstacle what stands in the way on all of them alike; empty when that depends on the node
 * @param reasons how many nodes were refused for each reason
 * @param helpedBy the changes that might let the pod in
 * @param emptiable the nodes that evicting some of their pods could open: where preemption has to look
 */
record Refusals(int nodes, String obstacle, Map<String, Integer> reasons, Set<ClusterEvent> helpedBy,
        List<String> emptiable) {

    /** The explanation in Kubernetes' words. */
    String message() {
        if (nodes == 0) {
            return "no nodes available to schedule pods";
        }
        return obstacle.isEmpty()
                ? counted(nodes, reasons)
                : "0/" + nodes + " nodes are available: " + obstacle + ".";
    }

    /** How many of the nodes do not do for each reason, sorted as text as Kubernetes does, so that the same state always reads the same. */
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
