package dev.highlander.workloads.guard.pod;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/**
 * Where the standbys of a holder wait. Pure.
 *
 * @param node the holder's
 * @param sameNode whether every standby is there too
 */
public record StandbyPlacement(String node, boolean sameNode) {
    /** Empty unless the pod of that name is among these, and another one waits for its Lease. */
    public static Optional<StandbyPlacement> of(List<Pod> pods, String holder) {
        Pod holding = pods.stream().filter(pod -> pod.getMetadata().getName().equals(holder)).findFirst().orElse(null);
        if (holding == null || holding.getSpec().getNodeName() == null) {
            return Optional.empty();
        }
        String node = holding.getSpec().getNodeName();
        List<Pod> standbys = pods.stream().filter(pod -> !pod.getMetadata().getName().equals(holder)
                && GuardedPod.isAtGate(pod) && GuardedPod.lease(pod).equals(GuardedPod.lease(holding))).toList();
        return standbys.isEmpty()
                ? Optional.empty()
                : Optional.of(new StandbyPlacement(node,
                        standbys.stream().allMatch(pod -> node.equals(pod.getSpec().getNodeName()))));
    }

    /** What that means and the remedy, if the standbys share the holder's node. */
    public Optional<String> warning() {
        return Optional.of("every standby is on the same node as the holder, " + node
                + ", so none protects against the loss of that node; if another node can run the pod, delete a"
                + " standby to have it scheduled again").filter(_ -> sameNode);
    }
}
