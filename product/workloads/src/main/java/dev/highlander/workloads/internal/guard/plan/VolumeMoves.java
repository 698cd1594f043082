package dev.highlander.workloads.internal.guard.plan;

import dev.highlander.workloads.internal.guard.model.GuardSnapshot;
import dev.highlander.workloads.internal.guard.model.NodeView;
import dev.highlander.workloads.internal.guard.model.ObservedLease;
import dev.highlander.workloads.internal.guard.model.StaleMountMarkers;
import dev.highlander.workloads.internal.guard.model.VolumeView;
import dev.highlander.workloads.internal.reason.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides when a volume is taken from a lost node. The program there has stopped, but the node's kernel may still write. So all of these must hold:
 *
 * <ol>
 * <li>The lease has expired or was released, and a pod on another node waits for the volume.
 * <li>The volume's driver is listed as fencing.
 * <li>No pod on that node uses the volume. One with an unguarded writer is never removed, so it still counts.
 * <li>The node is not ready, or its kubelet has missed a heartbeat. A kubelet that is alive unmounts by itself.
 * </ol>
 */
final class VolumeMoves {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration BLOCKED_POLL = Duration.ofSeconds(3);

    private VolumeMoves() {}

    static GuardPlan plan(GuardSnapshot snapshot, ObservedLease lease) {
        GuardPlan plan = GuardPlan.NONE;
        Set<String> claims = new HashSet<>();
        for (Pod waiting : lease.awaitingVolumes()) {
            for (String claim : VolumeView.claimsOf(waiting)) {
                VolumeView volume = snapshot.volumes().get(claim);
                if (volume != null && volume.fencing() && claims.add(claim)) {
                    plan = volume.attachments().stream().map(attachment -> move(snapshot, waiting, volume, attachment))
                            .reduce(plan, GuardPlan::and);
                }
            }
        }
        return plan;
    }

    private static GuardPlan move(GuardSnapshot snapshot, Pod waiting, VolumeView volume, VolumeView.Attachment attachment) {
        NodeView node = attachment.node();
        if (node.isReady() && attachment.heartbeat().filter(last -> last.isOverdue(snapshot.now())).isEmpty()) {
            return GuardPlan.after(attachment.user().isEmpty() ? POLL : BLOCKED_POLL);
        }
        String stays = "the volume of claim " + volume.claim() + " stays on the lost node " + node.name();
        if (snapshot.isPaused()) {
            return GuardPlan.blocked(Reason.Paused, stays + ", because the workload is paused; `highlander unpause` ends that");
        }
        if (attachment.user().isPresent()) {
            return GuardPlan.blocked(Reason.VolumeInUse, stays + ", because pod " + attachment.user().get()
                    + " uses it there; make sure that the node is off, then delete that pod with --force")
                    .and(GuardPlan.after(BLOCKED_POLL));
        }
        return GuardPlan.of(new GuardAction.MoveVolume(volume.claim(), attachment,
                node.node().map(_ -> StaleMountMarkers.of(snapshot.target(), waiting, volume, attachment))));
    }
}
