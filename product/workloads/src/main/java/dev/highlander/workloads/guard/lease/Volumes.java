package dev.highlander.workloads.guard.lease;

import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import dev.highlander.workloads.guard.storage.VolumeAttachment;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The volumes of a workload's pods. All keys are uids of pods.
 *
 * @param storage of each pod that has a node, or can be held back
 * @param awaited for a pod that waits for its volumes, where else they are attached; an unscheduled pod has entries only while it is held back
 * @param blockingMove the pods that keep a volume on a lost node while another pod waits for it
 * @param attachErrors for a scheduled pod that waits for its volumes, the first that its own node fails to attach
 * @param onLostNodes the pods on lost nodes that have a disk which moves, and whose driver may attach it to a second node
 */
public record Volumes(Map<String, PodStorage> storage, Map<String, List<Attachment>> awaited,
        Set<String> blockingMove, Map<String, AttachError> attachErrors, Set<String> onLostNodes) {
    public static final Volumes NONE = new Volumes(Map.of(), Map.of(), Set.of(), Map.of(), Set.of());

    /** A volume, and its VolumeAttachment that has the driver's error. */
    public record AttachError(PodVolume volume, VolumeAttachment object) {}

    /**
     * A node that still has a volume.
     *
     * @param nodeLost whether the node is not ready, or its kubelet has missed a heartbeat
     * @param entry the volume as the node's status names it
     * @param inUse whether that status has it in {@code volumesInUse}
     * @param object empty if it is gone, or the controller may not read it
     * @param users the pods on that node that use the volume under any claim
     * @param podNames those of all pods on that node, the markers among them, except holds that have ended
     * @param holdsBack whether the waiting pod must not be scheduled yet
     */
    public record Attachment(ClassifiedVolume volume, NodeView node, boolean nodeLost, CsiVolume entry, boolean inUse,
            Optional<VolumeAttachment> object, List<Pod> users, Set<String> podNames, boolean holdsBack) {

        /** How a message names the volume. */
        public String subject() {
            return volume.volume().subject();
        }

        /** The VolumeAttachment, if the leader may delete it: the node is not ready, and no detach has begun. */
        public Optional<VolumeAttachment> deletable() {
            return object.filter(found -> !node.isReady() && found.detachingSince().isEmpty());
        }
    }

    /** The storage of a pod. If it was not read, its claims are unfenced. */
    public PodStorage of(Pod pod) {
        PodStorage read = storage.get(pod.getMetadata().getUid());
        return read != null ? read : VolumeClassifier.DEFAULT.classify(PodVolume.of(pod.getSpec()));
    }

    public List<Attachment> awaitedBy(Pod pod) {
        return awaited.getOrDefault(pod.getMetadata().getUid(), List.of());
    }

    /** Whether a pod must not be scheduled, because its predecessor's node still has one of its disks. */
    public boolean holdBack(Pod pod) {
        return awaitedBy(pod).stream().anyMatch(Attachment::holdsBack);
    }

    public Optional<AttachError> attachError(Pod pod) {
        return Optional.ofNullable(attachErrors.get(pod.getMetadata().getUid()));
    }

    /** Whether a pod may be waiting for a volume, and the expiry of its lease shows that nothing in its predecessor still writes that. */
    public static boolean mayBeAwaitedBy(Pod pod) {
        return !areMountedBy(pod) && !pod.isMarkedForDeletion() && pod.getSpec().getNodeName() != null
                && !UnguardedWriters.outlastInitialization(pod);
    }

    /** Whether a pod's status shows that its volumes are mounted. A kubelet creates the sandbox only after that. */
    public static boolean areMountedBy(Pod pod) {
        return !new PodFacts(pod).phase().equals("Pending") || GuardedPod.isAtGate(pod)
                || (pod.getStatus() != null && pod.getStatus().getConditions().stream()
                        .anyMatch(condition -> "PodReadyToStartContainers".equals(condition.getType())
                                && "True".equals(condition.getStatus())));
    }
}
