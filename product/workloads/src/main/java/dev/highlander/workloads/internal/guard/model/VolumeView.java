package dev.highlander.workloads.internal.guard.model;

import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.CsiVolume;
import dev.highlander.workloads.guard.internal.UnguardedWriters;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A claim that a pod uses.
 *
 * @param volume empty if the claim is not bound, or the controller may not read volumes
 * @param fencing whether its driver is known to cut a node off when it detaches
 * @param attachments to other nodes than that of a pod that waits for it; read only while the lease is free
 */
public record VolumeView(String claim, List<String> accessModes, Optional<PersistentVolume> volume, boolean fencing,
        List<Attachment> attachments) {
    /**
     * A node that still has the volume.
     *
     * @param volume as the node's status names it
     * @param inUse whether that status has it in {@code volumesInUse}
     * @param uid of the VolumeAttachment, unless that is being deleted; read only if the node is not ready
     * @param heartbeat empty if the controller may not read it
     * @param user a pod on that node that uses the volume under any claim, as namespace/name
     */
    public record Attachment(NodeView node, CsiVolume volume, boolean inUse, Optional<String> uid,
            Optional<Heartbeat> heartbeat, Optional<String> user) {}

    /** The names of the claims that a pod uses. */
    public static List<String> claimsOf(Pod pod) {
        return pod.getSpec().getVolumes().stream().map(Volume::getPersistentVolumeClaim).filter(Objects::nonNull)
                .map(source -> source.getClaimName()).toList();
    }

    /** Whether a pod may be waiting for a volume, and the expiry of its lease shows that nothing in its predecessor still writes that. */
    public static boolean mayBeAwaitedBy(Pod pod) {
        return new PodFacts(pod).phase().equals("Pending") && !pod.isMarkedForDeletion()
                && pod.getSpec().getNodeName() != null && !claimsOf(pod).isEmpty() && !Switchover.isAtGate(pod)
                && !UnguardedWriters.areIn(pod) && !hasSandbox(pod);
    }

    /** A kubelet creates the sandbox after it has mounted all volumes. */
    private static boolean hasSandbox(Pod pod) {
        return pod.getStatus() != null && pod.getStatus().getConditions().stream().anyMatch(
                condition -> "PodReadyToStartContainers".equals(condition.getType()) && "True".equals(condition.getStatus()));
    }

    /** Whether another node can mount it while a silent one still has it. */
    public boolean needsNoDetach() {
        return accessModes.contains("ReadWriteMany") || accessModes.contains("ReadOnlyMany")
                || volume.map(PersistentVolume::getSpec)
                        .filter(spec -> spec.getNfs() != null || spec.getHostPath() != null).isPresent();
    }
}
