package dev.highlander.controlplane.scheduler.rules;

import dev.highlander.controlplane.scheduler.model.ClaimFacts;
import dev.highlander.controlplane.scheduler.model.ClaimUse;
import dev.highlander.controlplane.scheduler.model.NodeFacts;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Storage;
import dev.highlander.controlplane.scheduler.model.StorageClassFacts;
import dev.highlander.controlplane.scheduler.model.VolumeFacts;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Matches a pod's unbound claims to volumes on a node. Starting with the smallest claim, each gets the smallest
 * matching volume, or else dynamic provisioning if its class supports that node.
 */
public final class VolumeChoice {
    private static final VolumeChoice NOTHING = new VolumeChoice(List.of());

    private final List<Wanted> wanted;

    /**
     * An unbound claim.
     *
     * @param volumes its matching volumes on any node, smallest first
     * @param storageClass its class; null if unknown
     */
    private record Wanted(ClaimFacts claim, List<VolumeFacts> volumes, @Nullable StorageClassFacts storageClass) {}

    private VolumeChoice(List<Wanted> wanted) {
        this.wanted = wanted;
    }

    /** Collects the pod's unbound claims and their matching volumes. */
    public static VolumeChoice of(PodFacts pod, Storage storage) {
        if (pod.demands().claims().isEmpty()) {
            return NOTHING;
        }
        List<Wanted> wanted = new ArrayList<>();
        for (ClaimUse use : pod.demands().claims()) {
            ClaimFacts claim = storage.claim(use.key());
            if (claim != null && !claim.bound()) {
                // Once a node is selected, provisioning has begun, so existing volumes are no longer considered.
                List<VolumeFacts> volumes = claim.selectedNode().isEmpty() ? storage.suiting(claim) : List.of();
                wanted.add(new Wanted(claim, volumes.stream().sorted(Comparator.comparingLong(VolumeFacts::size)
                        .thenComparing(VolumeFacts::name)).toList(), storage.storageClass(claim.storageClass())));
            }
        }
        wanted.sort(Comparator.comparingLong(one -> one.claim.size()));
        return wanted.isEmpty() ? NOTHING : new VolumeChoice(List.copyOf(wanted));
    }

    /** Returns the plan for a node, or null if some claim cannot be satisfied there. */
    public @Nullable VolumePlan on(NodeFacts node) {
        if (wanted.isEmpty()) {
            return VolumePlan.NONE;
        }
        Map<String, String> bindings = new HashMap<>();
        Set<String> taken = new HashSet<>();
        List<String> provisions = new ArrayList<>();
        for (Wanted one : wanted) {
            VolumeFacts volume = one.volumes.stream()
                    .filter(free -> !taken.contains(free.name()) && free.reachableFrom(node)).findFirst().orElse(null);
            if (volume != null) {
                bindings.put(one.claim.key(), volume.name());
                taken.add(volume.name());
            } else if (canBeMade(one, node)) {
                provisions.add(one.claim.key());
            } else {
                return null;
            }
        }
        return new VolumePlan(bindings, provisions);
    }

    private static boolean canBeMade(Wanted wanted, NodeFacts node) {
        String selected = wanted.claim.selectedNode();
        return (selected.isEmpty() || selected.equals(node.name())) && wanted.storageClass != null
                && wanted.storageClass.provisionsOn(node);
    }
}
