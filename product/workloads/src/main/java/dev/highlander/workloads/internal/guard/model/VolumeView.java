package dev.highlander.workloads.internal.guard.model;

import dev.highlander.workloads.guard.Switchover;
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
 * @param attachment to the node on which the lease has expired, if a new pod may be waiting for it
 */
public record VolumeView(String claim, List<String> accessModes, Optional<PersistentVolume> volume, boolean fencing,
        Optional<Attachment> attachment) {
    /**
     * A VolumeAttachment that is not being deleted.
     *
     * @param inUse whether a pod on that node still uses the claim
     */
    public record Attachment(String node, String path, String uid, boolean inUse) {}

    /** The names of the claims that a pod uses. */
    public static List<String> claimsOf(Pod pod) {
        return pod.getSpec().getVolumes().stream().map(Volume::getPersistentVolumeClaim).filter(Objects::nonNull)
                .map(source -> source.getClaimName()).toList();
    }

    /** Whether a pod may be waiting for a volume, and the expiry of its lease shows that nothing in its predecessor still writes that. */
    public static boolean mayBeAwaitedBy(Pod pod) {
        return new PodFacts(pod).phase().equals("Pending") && !pod.isMarkedForDeletion()
                && pod.getSpec().getNodeName() != null && !claimsOf(pod).isEmpty() && !Switchover.isAtGate(pod)
                && !UnguardedWriters.areIn(pod);
    }

    /** Whether another node can mount it while a silent one still has it. */
    public boolean needsNoDetach() {
        return accessModes.contains("ReadWriteMany") || accessModes.contains("ReadOnlyMany")
                || volume.map(PersistentVolume::getSpec)
                        .filter(spec -> spec.getNfs() != null || spec.getHostPath() != null).isPresent();
    }
}
