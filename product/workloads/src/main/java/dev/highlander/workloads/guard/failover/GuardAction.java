package dev.highlander.workloads.guard.failover;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.workloads.guard.lease.Volumes;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;

/** One write for a guarded workload. If it fails, the next reconciliation plans it again. */
public sealed interface GuardAction {
    /** A compare-and-swap on a Lease. With {@code evidence} that its holder is gone, it frees a Lease that no witness clears. */
    record WriteLease(String name, LeaseRecord record, Purpose purpose,
            Optional<String> evidence) implements GuardAction {}

    /** Asks the server that holds a lock to stop its programs. */
    record HandOverServer(LeaseRecord lock) implements GuardAction {}

    /** Lets a pod be scheduled. It waits for its lease by itself. */
    record OpenGate(Pod pod) implements GuardAction {}

    /**
     * Force-deletes a pod that holds no lease, so that it is replaced.
     *
     * @param marker to create first, if another node accepts the pod; see {@link NodeMarkers}
     */
    record RemovePod(Pod pod, RemovalCause cause, Optional<Pod> marker) implements GuardAction {}

    /** Keeps Kubernetes from evicting a pod whose lost node may still write its volume. */
    record KeepPod(Pod pod) implements GuardAction {}

    /** Deletes a pod gracefully whose init containers ran before another pod held the lease. */
    record ReplacePod(Pod pod) implements GuardAction {}

    /**
     * Removes a volume from a node's {@code volumesInUse}, or else deletes its VolumeAttachment. Either way Kubernetes asks the driver to detach it. If
     * that fails, it attaches the volume to the node of a scheduled pod all the same.
     */
    record MoveVolume(Volumes.Attachment attachment) implements GuardAction {}

    /** Places a hold, and then applies the actions. They are left out if the hold is required, and cannot be placed. */
    record UnderHold(Hold hold, List<GuardAction> actions) implements GuardAction {}

    /** Places a hold for a pod that is still on its lost node, in case somebody else deletes it. */
    record PlaceHold(Hold hold, Pod lost) implements GuardAction {}

    /** Creates one of the {@link NodeMarkers}, unless it exists. */
    record MarkStaleMount(Pod marker) implements GuardAction {}

    /** Creates one of the {@link Placeholders}, unless it exists. */
    record RequestNode(Pod placeholder) implements GuardAction {}

    /** Why a pod is removed. */
    enum RemovalCause {
        SILENT_NODE, NODE_SHUTDOWN, EXPIRED_LEASE, DRILL
    }

    /** Why a Lease is written. */
    enum Purpose {
        CREATE, EXPIRE, HAND_OVER, PAUSE
    }
}
