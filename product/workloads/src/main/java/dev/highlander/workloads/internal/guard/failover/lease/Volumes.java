package dev.highlander.workloads.internal.guard.failover.lease;

import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.failover.placement.NodeView;
import dev.highlander.workloads.internal.guard.pod.UnguardedWriters;
import dev.highlander.workloads.internal.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.internal.guard.storage.CsiVolume;
import dev.highlander.workloads.internal.guard.storage.PodStorage;
import dev.highlander.workloads.internal.guard.storage.PodVolume;
import dev.highlander.workloads.internal.guard.storage.VolumeAttachment;
import dev.highlander.workloads.internal.guard.storage.VolumeClassifier;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The volumes of a workload's pods. All keys are uids of pods.
 *
 * @param storage of each pod that has a node
 * @param awaited for a pod that waits for its volumes, where else they are attached
 * @param blockingMove the pods that keep a volume on a lost node while another pod waits for it
 */
public record Volumes(Map<String, PodStorage> storage, Map<String, List<Attachment>> awaited,
        Set<String> blockingMove) {
    public static final Volumes NONE = new Volumes(Map.of(), Map.of(), Set.of());

    /**
     * A node that still has a volume.
     *
     * @param nodeLost whether the node is not ready, or its kubelet has missed a heartbeat
     * @param entry the volume as the node's status names it
     * @param inUse whether that status has it in {@code volumesInUse}
     * @param object empty if it is gone, or the controller may not read it
     * @param users the pods on that node that use the volume under any claim
     * @param marked whether the node has its stale-mount marker
     */
    public record Attachment(ClassifiedVolume volume, NodeView node, boolean nodeLost, CsiVolume entry, boolean inUse,
            Optional<VolumeAttachment> object, List<Pod> users, boolean marked) {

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
