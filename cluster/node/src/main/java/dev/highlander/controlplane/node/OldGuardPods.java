package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.pressure.Evictions;
import dev.highlander.host.HostProgram;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;

/**
 * Turns away the pods with {@code failover} that a leader of 0.10.0 has made, and that were bound to this server before its
 * upgrade. They have a guard of their own, which this node cannot run. Only that upgrade needs this class.
 */
final class OldGuardPods {
    private static final String CAUSE = "its server was upgraded, and needs a new pod for a program with failover";

    private OldGuardPods() {}

    /** A pod without a claim is given back, which costs its run no attempt. */
    static void turnAway(Pod pod, PodState work) {
        if (!HostProgram.needsOldServer(pod.getSpec()) || pod.getSpec().getInitContainers().isEmpty()) {
            return;
        }
        if (StartClaim.isMissing(pod)) {
            work.machineFault = CAUSE;
            work.givenBack = true;
        } else if (work.eviction.isEmpty()) {
            work.eviction = Optional.of(new Refusal(Evictions.REASON, CAUSE));
        }
    }
}
