package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.ClaimFacts;
import dev.highlander.controlplane.scheduler.model.ClaimUse;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeFacts;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Storage;
import dev.highlander.controlplane.scheduler.model.StorageClassFacts;
import dev.highlander.controlplane.scheduler.model.VolumeFacts;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects nodes that cannot reach the pod's bound volumes, or on which an unbound claim can be neither bound nor
 * provisioned. Also enforces ReadWriteOncePod.
 */
final class VolumeFilter implements Filter {
    private static final Refusal IN_USE = Refusal
            .passing("node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode "
                    + "already in-use by another pod");
    private static final String GONE = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";
    private static final String OUT_OF_REACH = "node(s) had volume node affinity conflict";
    private static final String NONE_THERE = "node(s) didn't find available persistent volumes to bind";
    private static final Refusal OTHER_ZONE = Refusal.lasting("node(s) had no available volume zone");

    @Override
    public @Nullable String obstacle(PodFacts pod, Cluster cluster) {
        boolean unbound = false;
        for (ClaimUse use : pod.demands().claims()) {
            ClaimFacts claim = cluster.storage().claim(use.key());
            if (claim == null) {
                return use.ephemeral()
                        ? "waiting for ephemeral volume controller to create the persistentvolumeclaim \"" + use.name()
                                + "\""
                        : "persistentvolumeclaim \"" + use.name() + "\" not found";
            }
            if (claim.lost()) {
                return "persistentvolumeclaim \"" + use.name() + "\" bound to non-existent persistentvolume \""
                        + claim.volume() + "\"";
            }
            if (claim.terminating()) {
                return "persistentvolumeclaim \"" + use.name() + "\" is being deleted";
            }
            if (use.ephemeral() && !claim.podUid().equals(pod.uid())) {
                return "PVC " + use.key() + " was not created for pod " + pod.name() + " (pod is not owner)";
            }
            unbound |= !claim.bound() && !waits(claim, cluster.storage());
        }
        return unbound ? "pod has unbound immediate PersistentVolumeClaims" : null;
    }

    @Override
    public @Nullable Test prepare(PodFacts pod, Cluster cluster) {
        if (pod.demands().claims().isEmpty()) {
            return null;
        }
        Storage storage = cluster.storage();
        List<VolumeFacts> bound = new ArrayList<>();
        boolean gone = false;
        for (ClaimUse use : pod.demands().claims()) {
            ClaimFacts claim = storage.claim(use.key());
            if (claim != null && claim.forOnePod() && cluster.claimUsers(use.key()) > 0) {
                return _ -> IN_USE;
            }
            if (claim != null && claim.bound()) {
                VolumeFacts volume = storage.volume(claim.volume());
                gone |= volume == null;
                if (volume != null) {
                    bound.add(volume);
                }
            }
        }
        VolumeChoice choice = VolumeChoice.of(pod, storage);
        boolean lacking = gone;
        return node -> refusal(bound, lacking, choice, node.facts());
    }

    @Override
    public Set<ClusterEvent> helpedBy() {
        return EnumSet.of(ClusterEvent.STORAGE, ClusterEvent.NODES, ClusterEvent.PODS);
    }

    @Override
    public boolean heeds(PodFacts pod, PodFacts other, Cluster cluster) {
        return pod.demands().claims().stream()
                .anyMatch(use -> other.demands().claims().stream().anyMatch(one -> one.key().equals(use.key())));
    }

    private static @Nullable Refusal refusal(List<VolumeFacts> bound, boolean gone, VolumeChoice choice,
            NodeFacts node) {
        List<String> reasons = new ArrayList<>(0);
        if (bound.stream().anyMatch(volume -> !volume.reachableFrom(node))) {
            reasons.add(OUT_OF_REACH);
        }
        @Nullable
        VolumePlan plan = choice.on(node);
        if (plan == null) {
            reasons.add(NONE_THERE);
        }
        if (gone) {
            reasons.add(GONE);
        }
        if (!reasons.isEmpty()) {
            return new Refusal(List.copyOf(reasons), false);
        }
        return bound.stream().allMatch(volume -> volume.inZoneOf(node)) ? null : OTHER_ZONE;
    }

    /** Whether the claim uses WaitForFirstConsumer binding. */
    private static boolean waits(ClaimFacts claim, Storage storage) {
        StorageClassFacts storageClass = storage.storageClass(claim.storageClass());
        return claim.volume().isEmpty() && storageClass != null && storageClass.waits();
    }
}
