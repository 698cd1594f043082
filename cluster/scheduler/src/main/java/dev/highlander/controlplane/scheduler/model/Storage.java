package dev.highlander.controlplane.scheduler.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's cache of PVCs, PVs and StorageClasses, including assumed bindings that the API server does not show
 * yet. Not thread-safe.
 */
public final class Storage {
    private final Map<String, ClaimFacts> claims = new HashMap<>();
    private final Map<String, VolumeFacts> volumes = new HashMap<>();
    /** The volumes that can still be bound, usually a small subset. */
    private final Map<String, VolumeFacts> available = new HashMap<>();
    private final Map<String, StorageClassFacts> classes = new HashMap<>();
    /** Nodes chosen for claims, by claim. */
    private final Map<String, String> wanted = new HashMap<>();
    /** Claims chosen for volumes, by volume. */
    private final Map<String, String> kept = new HashMap<>();

    /** Returns the claim with any assumed node applied, or null. */
    public @Nullable ClaimFacts claim(String key) {
        ClaimFacts claim = claims.get(key);
        String node = wanted.get(key);
        return claim == null || node == null ? claim : claim.wantedOn(node);
    }

    /** Returns the claim as last observed, or null. */
    public @Nullable ClaimFacts shownClaim(String key) {
        return claims.get(key);
    }

    /** The volume, or null when there is none. */
    public @Nullable VolumeFacts volume(String name) {
        return volumes.get(name);
    }

    /** The class, or null when there is none. */
    public @Nullable StorageClassFacts storageClass(String name) {
        return classes.get(name);
    }

    /**
     * Returns the volumes that match a claim, ignoring topology. If one is reserved for the claim, returns only that.
     */
    public List<VolumeFacts> suiting(ClaimFacts claim) {
        List<VolumeFacts> suiting = new ArrayList<>();
        for (VolumeFacts volume : available.values()) {
            String keeper = kept.get(volume.name());
            VolumeFacts soon = keeper != null && keeper.equals(claim.key()) ? volume.keptAs(claim) : volume;
            if ((keeper == null || keeper.equals(claim.key())) && soon.suits(claim)) {
                if (soon.keptFor(claim)) {
                    return List.of(soon);
                }
                suiting.add(soon);
            }
        }
        return Collections.unmodifiableList(suiting);
    }

    /** Sets a claim; returns whether it is new or has changed. */
    public boolean put(ClaimFacts claim) {
        if (claim.bound()) {
            wanted.remove(claim.key());
        }
        return !claim.equals(claims.put(claim.key(), claim));
    }

    /** Sets a volume; returns whether it is new or has changed. */
    public boolean put(VolumeFacts volume) {
        if (!volume.claim().isEmpty()) {
            kept.remove(volume.name());
        }
        if (volume.available()) {
            available.put(volume.name(), volume);
        } else {
            available.remove(volume.name());
        }
        return !volume.equals(volumes.put(volume.name(), volume));
    }

    /** Sets a class; returns whether it is new or has changed. */
    public boolean put(StorageClassFacts storageClass) {
        return !storageClass.equals(classes.put(storageClass.name(), storageClass));
    }

    /** Forgets a claim; returns whether it was there. */
    public boolean removeClaim(String key) {
        wanted.remove(key);
        return claims.remove(key) != null;
    }

    /** Forgets a volume. */
    public void removeVolume(String name) {
        volumes.remove(name);
        available.remove(name);
        kept.remove(name);
    }

    /** Forgets a class. */
    public void removeClass(String name) {
        classes.remove(name);
    }

    /** Assumes a pod's volume plan before the API server shows it. */
    public void assume(VolumePlan plan, String node) {
        plan.provisions().forEach(claim -> wanted.put(claim, node));
        plan.bindings().forEach((claim, volume) -> kept.put(volume, claim));
    }

    /** Reverts {@link #assume}. Observed state is unaffected. */
    public void forget(VolumePlan plan) {
        plan.provisions().forEach(wanted::remove);
        plan.bindings().forEach((claim, volume) -> kept.remove(volume, claim));
    }
}
