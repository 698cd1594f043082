package dev.highlander.workloads.guard.failover;

import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.StorageDriver;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides when volumes are taken from a lost node. The program there has stopped, but the node's kernel may still write. So all of these must hold:
 *
 * <ol>
 * <li>The lease has expired or was released, and a new pod waits for the volumes. Unless it has a node already, it is held back by its gate or by a
 * {@link Hold}, for as long as {@link DetachWait} says.
 * <li>The node is not ready, or its kubelet has missed a heartbeat. A kubelet that is alive unmounts by itself.
 * <li>No volume of the pod is unfenced, and each one on that node is movable. Taking only some would not start the pod, and would cost their cached writes.
 * <li>No pod on that node uses one of them. A pod with an unguarded writer is never removed, so it still counts.
 * </ol>
 *
 * <p>The node gets a stale-mount marker even if the detach is left to Kubernetes, which leaves the same dead mount behind.
 */
final class VolumeMoves {
    private VolumeMoves() {}

    /** The lease is free meanwhile, so it is polled, and the plan is made again every second or two. */
    static GuardPlan plan(GuardSnapshot snapshot, ObservedLease lease) {
        for (Pod waiting : Stream.concat(lease.awaitingVolumes().stream(), lease.unscheduled().stream()).toList()) {
            List<Volumes.Attachment> attachments = snapshot.volumes().awaitedBy(waiting);
            if (!attachments.isEmpty()) {
                return underHold(snapshot, waiting, plan(snapshot, waiting, attachments));
            }
        }
        for (Pod waiting : lease.awaitingVolumes()) {
            Optional<Volumes.AttachError> error = snapshot.volumes().attachError(waiting);
            if (error.isPresent()) {
                return reportAttachError(waiting, error.get());
            }
        }
        return GuardPlan.NONE;
    }

    /** Polls while a pod is held back, in any phase. Without a lease that was held before, its disk is left to Kubernetes or to another workload. */
    static GuardPlan awaitDetach(GuardSnapshot snapshot, ObservedLease lease) {
        GuardPlan plan = GuardPlan.NONE;
        for (Pod pod : lease.unscheduled()) {
            for (Volumes.Attachment attachment : snapshot.volumes().awaitedBy(pod)) {
                if (attachment.nodeLost() && !lease.view().isVacated() && attachment.users().isEmpty()) {
                    plan = plan.and(GuardPlan.blocked(Reason.DetachPending, "pod " + pod.getMetadata().getName()
                            + " is not scheduled until " + attachment.subject()
                            + " has been detached from the lost node " + attachment.node().name()));
                } else if (attachment.object().filter(object -> object.detachError().isEmpty()).isPresent()) {
                    plan = plan.and(GuardPlan.after(Timings.UNMOUNT_POLL));
                }
            }
        }
        return plan;
    }

    /** Holds the successors of the pods on lost nodes back, whatever keeps the leader from removing those pods. */
    static GuardPlan holdSuccessors(GuardSnapshot snapshot) {
        List<GuardAction> holds = new ArrayList<>();
        for (Pod pod : snapshot.target().pods()) {
            if (snapshot.volumes().onLostNodes().contains(pod.getMetadata().getUid())) {
                Hold.of(snapshot.target(), pod, snapshot.volumes().of(pod), pod.getSpec().getNodeName())
                        .ifPresent(hold -> holds.add(new GuardAction.PlaceHold(hold, pod)));
            }
        }
        return GuardPlan.of(holds);
    }

    /** The hold is usually there since the node's loss. It is missing if somebody has removed the lost pod before that, or the marker has gone or ended. */
    private static GuardPlan underHold(GuardSnapshot snapshot, Pod waiting, GuardPlan plan) {
        for (Volumes.Attachment attachment : snapshot.volumes().awaitedBy(waiting)) {
            if (attachment.holdsBack() && attachment.nodeLost()) {
                Hold hold = Hold
                        .of(snapshot.target(), waiting, snapshot.volumes().of(waiting), attachment.node().name())
                        .orElse(null);
                if (hold != null && hold.requiredBy().isPresent()
                        && attachment.podNames().stream().noneMatch(hold::hasName)) {
                    return plan.under(hold);
                }
            }
        }
        return plan;
    }

    private static GuardPlan plan(GuardSnapshot snapshot, Pod waiting, List<Volumes.Attachment> attachments) {
        GuardPlan plan = GuardPlan.NONE;
        for (Volumes.Attachment attachment : attachments) {
            plan = plan.and(reportSlowDetach(attachment, snapshot.volumes().attachError(waiting), snapshot.now()));
            if (!attachment.nodeLost() && !attachment.holdsBack()) {
                plan = plan.and(awaitUnmount(waiting, attachment));
            }
        }
        List<Volumes.Attachment> lost = attachments.stream().filter(Volumes.Attachment::nodeLost)
                .filter(attachment -> attachment.inUse() || attachment.deletable().isPresent()).toList();
        if (lost.isEmpty()) {
            return plan;
        }
        GuardPlan markers = GuardPlan.of(lost.stream()
                .filter(attachment -> attachment.node().node().isPresent() && attachment.users().isEmpty()
                        && !attachment.podNames()
                                .contains(NodeMarkers.name(attachment.entry(), attachment.node().name())))
                .map(attachment -> new GuardAction.MarkStaleMount(
                        NodeMarkers.staleMount(snapshot.target(), waiting, attachment)))
                .toList());
        return plan.and(markers).and(move(snapshot, waiting, lost));
    }

    private static GuardPlan move(GuardSnapshot snapshot, Pod waiting, List<Volumes.Attachment> lost) {
        for (Volumes.Attachment attachment : lost) {
            String node = attachment.node().name();
            String stays = attachment.subject() + " stays on the lost node " + node;
            PodStorage storage = attachment.volume().isUnfenced()
                    ? new PodStorage(List.of(attachment.volume()))
                    : snapshot.volumes().of(waiting);
            if (attachment.node().outOfService().isPresent()
                    && (storage.isUnfenced() || !attachment.volume().isMovable())) {
                return GuardPlan.NONE; // Kubernetes detaches at once from such a node.
            }
            if (storage.isUnfenced()) {
                return GuardPlan.blocked(Reason.UnfencedVolume, stays + ": " + LateWrites.waysOn(storage, node));
            }
            if (!attachment.volume().isMovable()) {
                return GuardPlan.blocked(Reason.DetachPending, stays + " for six minutes or more, until Kubernetes"
                        + " detaches it: its driver is not in guard.fencingDrivers, or guard.moveVolumes is off");
            }
            if (!attachment.users().isEmpty()) {
                return GuardPlan.blocked(Reason.VolumeInUse, stays + ", because pod "
                        + qualifiedName(attachment.users().getFirst()) + " uses it there. If that pod is not"
                        + " guarded, make sure that the node is off, then delete the pod with --force");
            }
        }
        return GuardPlan.of(lost.stream().map(GuardAction.MoveVolume::new).toList());
    }

    /** The node is healthy. Its kubelet unmounts the volume, unless a pod there goes on using it. */
    private static GuardPlan awaitUnmount(Pod waiting, Volumes.Attachment attachment) {
        for (Pod user : attachment.users()) {
            if (!user.isMarkedForDeletion()) {
                return GuardPlan.blocked(Reason.VolumeInUse, "pod " + waiting.getMetadata().getName() + " waits for "
                        + attachment.subject() + ", which pod " + qualifiedName(user) + " uses on node "
                        + attachment.node().name() + "; pods that share a disk need a pod affinity to each other");
            }
        }
        return attachment.inUse() && attachment.volume().isMovable() && attachment.users().isEmpty()
                ? GuardPlan.after(Timings.UNMOUNT_POLL)
                : GuardPlan.NONE;
    }

    private static GuardPlan reportSlowDetach(Volumes.Attachment attachment, Optional<Volumes.AttachError> attachError,
            Instant now) {
        VolumeAttachment object = attachment.object().orElse(null);
        if (object == null && attachment.holdsBack()) {
            return GuardPlan.blocked(Reason.DetachPending, "the next pod is held back, because the controller cannot"
                    + " tell whether " + attachment.subject() + " has been detached from node "
                    + attachment.node().name() + "; allow it to get volumeattachments");
        }
        if (object == null || object.detachingSince().isEmpty()) {
            return GuardPlan.NONE;
        }
        String driver = attachment.entry().driver();
        String pending = "driver " + driver + " has not detached " + attachment.subject() + " from node "
                + attachment.node().name();
        if (!object.detachError().isEmpty()) {
            // The attach for a pod that was scheduled already has failed all along, and has a back-off of its own.
            String names = object.name() + attachError.map(error -> " " + error.object().name()).orElse("");
            return GuardPlan.blocked(Reason.DetachPending, pending + ": " + object.detachError() + retryAdvice(names));
        }
        Duration expected = StorageDriver.named(driver).map(StorageDriver::most).filter(Duration::isPositive)
                .orElse(Timings.SLOW_DETACH);
        return now.isAfter(object.detachingSince().get().plus(expected))
                ? GuardPlan.blocked(Reason.DetachPending,
                        pending + ", and reports no error; check that its controller runs, and not on that node")
                : GuardPlan.NONE;
    }

    private static GuardPlan reportAttachError(Pod waiting, Volumes.AttachError error) {
        return GuardPlan.blocked(Reason.AttachFailed, "driver " + error.volume().csi().orElseThrow().driver()
                + " has not attached " + error.volume().subject() + " to node " + waiting.getSpec().getNodeName() + ": "
                + error.object().attachError() + retryAdvice(error.object().name()));
    }

    private static String retryAdvice(String attachments) {
        return ". It retries within five minutes, or at once after `kubectl annotate --overwrite volumeattachment "
                + attachments + " retry=$(date +%s)`";
    }

    private static String qualifiedName(Pod pod) {
        return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
    }
}
