package dev.highlander.workloads.guard.failover;

import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells whether a successor must stay unscheduled because of a disk on its predecessor's node. After a failed detach, Kubernetes attaches a disk to the
 * next node all the same, and the mount there already writes. So the wait lasts until one of these is seen:
 *
 * <ol>
 * <li>The node has no VolumeAttachment of the disk.
 * <li>The Node is deleted, or is silent and has the taint {@code out-of-service}.
 * <li>Its kubelet has been alive for long enough to report its mounts, and the disk is not among them.
 * <li>Its kubelet is alive, and another pod goes on using the disk there. That disk does not move.
 * </ol>
 *
 * <p>Nothing is remembered but the kubelets' heartbeats, so a new leader goes on waiting. Thread-safe.
 */
public record DetachWait(ClusterCache cache, NodeHeartbeats heartbeats) {
    /** Shorter than the poll, as the time until the leader notices the detach adds to the outage. */
    private static final Duration ATTACHMENT_AGE = Timings.UNMOUNT_POLL.dividedBy(2);

    /**
     * Whether the wait goes on.
     *
     * @param exclusive whether the driver refuses a second attachment; then an attachment that the controller may not read is no reason to wait
     * @param waited since the predecessor was found to be lost
     */
    boolean lasts(CsiVolume disk, boolean exclusive, String nodeName, Duration waited) {
        NodeView node = cache.node(nodeName, ClusterCache.FRESH);
        if (node.node().isEmpty() || isOutOfService(node)) {
            return false;
        }
        CsiVolume entry = node.entryOf(disk);
        Optional<Optional<VolumeAttachment>> read = ApiErrors
                .ifAllowed(() -> cache.attachment(entry, nodeName, ATTACHMENT_AGE));
        boolean mayBeAttached = read.isPresent() ? read.get().isPresent() : !exclusive;
        if (!mayBeAttached) {
            return false;
        }
        // Until the kubelet has reported its mounts, a missing entry may be the leader's own edit.
        if (!node.isReady() || heartbeats.aliveFor(nodeName).compareTo(Timings.MOUNTS_REPORTED) < 0) {
            return true;
        }
        if (!node.volumesInUse().contains(entry)) {
            return false;
        }
        // A short lease expires before the kubelet of a lost node has missed a heartbeat.
        return waited.compareTo(Timings.MOUNTS_REPORTED) < 0
                || cache.usersOf(entry, nodeName).stream().allMatch(user -> user.isMarkedForDeletion());
    }

    /** The node's condition follows its heartbeats only after most of a minute. */
    private boolean isOutOfService(NodeView node) {
        boolean tainted = node.taints().stream().anyMatch(taint -> NodeView.OUT_OF_SERVICE.equals(taint.getKey()));
        return tainted && (!node.isReady() || heartbeats.isOverdue(node.name()));
    }
}
