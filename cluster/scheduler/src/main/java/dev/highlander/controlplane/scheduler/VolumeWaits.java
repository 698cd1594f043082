package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.PodQueue.Attempt;
import dev.highlander.controlplane.scheduler.model.ClaimFacts;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.Storage;
import dev.highlander.controlplane.scheduler.model.VolumeFacts;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks assumed pods that are waiting for their PVCs to be bound (the PreBind phase). The monotonic time is passed in.
 * Not thread-safe.
 */
final class VolumeWaits {
    /** kube-scheduler's default bind timeout. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Map<String, Wait> waits = new LinkedHashMap<>();
    private boolean changed;

    /**
     * One waiting pod.
     *
     * @param told the claims on which the selected-node annotation has been observed
     */
    private record Wait(Attempt attempt, String node, VolumePlan plan, long until, Set<String> told) {}

    /**
     * A pod whose wait has ended.
     *
     * @param failure the error; empty if its volumes are bound
     */
    record Over(Attempt attempt, String node, VolumePlan plan, String failure) {}

    void add(Attempt attempt, ScheduleResult.Node to, long now) {
        waits.put(attempt.pod().uid(),
                new Wait(attempt, to.node(), to.volumes(), now + TIMEOUT.toNanos(), new HashSet<>()));
        changed = true;
    }

    /** Stops waiting for a pod. Returns its plan, or null if it was not waiting. */
    @Nullable
    VolumePlan remove(String uid) {
        Wait wait = waits.remove(uid);
        return wait == null ? null : wait.plan;
    }

    /** Claims or volumes have changed. */
    void changed() {
        changed = true;
    }

    /** Takes a pod whose wait is over, or returns null. */
    @Nullable
    Over next(Cluster cluster, long now) {
        if (!changed && !hasDue(now)) {
            return null;
        }
        for (Iterator<Wait> all = waits.values().iterator(); all.hasNext();) {
            Wait wait = all.next();
            String outcome = outcome(wait, cluster, now);
            if (outcome != null) {
                all.remove();
                return new Over(wait.attempt, wait.node, wait.plan, outcome);
            }
        }
        changed = false;
        return null;
    }

    boolean hasDue(long now) {
        OptionalLong due = nextDue();
        return changed || (due.isPresent() && due.getAsLong() - now <= 0);
    }

    OptionalLong nextDue() {
        // All waits have the same timeout, so the oldest expires first.
        return waits.isEmpty() ? OptionalLong.empty() : OptionalLong.of(waits.values().iterator().next().until);
    }

    /** Returns an empty string if all claims are bound, an error message on failure, or null while still waiting. */
    private static @Nullable String outcome(Wait wait, Cluster cluster, long now) {
        Storage storage = cluster.storage();
        boolean complete = true;
        for (String key : wait.plan.claims()) {
            ClaimFacts claim = storage.shownClaim(key);
            if (claim == null) {
                return "persistentvolumeclaim \"" + key.substring(key.indexOf('/') + 1) + "\" not found";
            }
            if (claim.bound()) {
                VolumeFacts volume = storage.volume(claim.volume());
                var node = cluster.node(wait.node);
                if (volume != null && node != null && !volume.reachableFrom(node.facts())) {
                    return "pv \"" + volume.name() + "\" node affinity doesn't match node \"" + wait.node + "\"";
                }
                complete &= volume != null;
                continue;
            }
            complete = false;
            if (claim.selectedNode().equals(wait.node)) {
                wait.told.add(key);
            } else if (wait.told.contains(key)) {
                // A provisioner removes the selected-node annotation when it cannot provision there.
                return "provisioning failed for PVC \"" + key + "\"";
            }
        }
        return complete ? "" : wait.until - now <= 0 ? "timed out waiting for the condition" : null;
    }
}
