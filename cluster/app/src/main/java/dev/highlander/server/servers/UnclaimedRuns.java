package dev.highlander.server.servers;

import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.server.saved.ServerReports;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;

/**
 * Takes back the runs that wait for a server which is being removed, so that it costs them no attempt. The server would
 * claim a pod before it starts it, by a conditional write, and so only one of the two can succeed.
 */
final class UnclaimedRuns {
    /** A server before 0.11.0 starts a run without a claim. */
    private static final int FIRST_CLAIMING_VERSION = 11;

    private UnclaimedRuns() {}

    /** Ends those of the server's pods that provably never started. Conflicts if one has changed since it was read. */
    static void takeBack(KubernetesClient client, Node server, List<Pod> pods) {
        if (ServerReports.minorVersion(server) < FIRST_CLAIMING_VERSION) {
            return;
        }
        for (Pod pod : pods) {
            if (isUnclaimedRun(pod)) {
                Pod ended = new PodBuilder(pod).editStatus().withPhase("Failed")
                        .removeMatchingFromConditions(condition -> "DisruptionTarget".equals(condition.getType()))
                        .addNewCondition().withType("DisruptionTarget").withStatus("True").withReason("ServerRemoved")
                        .endCondition().endStatus().build();
                PodNotice.NEVER_STARTED.set(ended.getStatus(), "its server was removed before it had claimed the pod");
                client.resource(ended).lockResourceVersion(pod.getMetadata().getResourceVersion()).updateStatus();
            }
        }
    }

    /** The leader itself withdraws a pod with {@code failover}. */
    private static boolean isUnclaimedRun(Pod pod) {
        boolean isRun = pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> "Job".equals(owner.getKind()));
        return isRun && new PodFacts(pod).phase().equals("Pending") && !StartClaim.isRequired(pod)
                && !StartClaim.isMade(pod) && !StartClaim.isInDoubt(pod.getMetadata());
    }
}
