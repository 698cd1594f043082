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
 * Which volumes a pod's waiting claims would get on each node: the smallest that is there and large enough, beginning with the smallest claim;
 * else one that is made, if the claim's class can do that there.
 */
public final class VolumeChoice {
    private static final VolumeChoice NOTHING = new VolumeChoice(List.of());

    private final List<Wanted> wanted;

    /**
     * A claim that waits.
     *
     * @param volumes what it could be bound to on some node, the smallest first
     * @param storageClass what says whether a volume can be made; null when it is unknown
     */
    private record Wanted(ClaimFacts claim, List<VolumeFacts> volumes, @Nullable StorageClassFacts storageClass) {}

    private VolumeChoice(List<Wanted> wanted) {
        this.wanted = wanted;
    }

    /** Looks at the pod's claims, and at the volumes that suit them. */
    public static VolumeChoice of(PodFacts pod, Storage storage) {
        if (pod.demands().claims().isEmpty()) {
            return NOTHING;
        }
        List<Wanted> wanted = new ArrayList<>();
        for (ClaimUse use : pod.demands().claims()) {
            ClaimFacts claim = storage.claim(use.key());
            if (claim != null && !claim.bound()) {
                // For a claim whose node is selected a volume is being made; others that would suit come too late.
                List<VolumeFacts> volumes = claim.selectedNode().isEmpty() ? storage.suiting(claim) : List.of();
                wanted.add(new Wanted(claim, volumes.stream().sorted(Comparator.comparingLong(VolumeFacts::size)
                        .thenComparing(VolumeFacts::name)).toList(), storage.storageClass(claim.storageClass())));
            }
        }
        wanted.sort(Comparator.comparingLong(one -> one.claim.size()));
        return wanted.isEmpty() ? NOTHING : new VolumeChoice(List.copyOf(wanted));
    }

    /** What each claim gets if the pod goes to the node; null when one of them gets nothing there. */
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
