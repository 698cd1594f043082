package dev.highlander.workloads.internal.guard;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.cache.WorkloadMemory;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The {@link GuardState} of every workload, and the nodes that new guarded pods should avoid. Empty on a standby. Thread-safe. */
public final class GuardStates {
    final Map<WorkloadKey, GuardState> byWorkload;
    final SuspectNodes suspects;

    public GuardStates(InstantSource clock, WorkloadMemory memory) {
        this.byWorkload = memory.newMap();
        this.suspects = new SuspectNodes(clock);
    }

    public GuardState of(WorkloadKey key) {
        return byWorkload.getOrDefault(key, GuardState.NONE);
    }

    /** Makes a new guarded pod avoid every suspect node, and its workload's own lost nodes most: after an outage of the API server, all are suspect. */
    public void avoidLostNodes(WorkloadKey key, PodSpec pod) {
        if (GuardedPod.isGuarded(pod)) {
            Set<String> own = of(key).lostNodes();
            Set<String> all = new HashSet<>(suspects.names());
            all.addAll(own);
            Stream.of(own, all).distinct().forEach(nodes -> GuardedPod.avoid(pod, nodes));
        }
    }

    public void clear() {
        byWorkload.clear();
    }
}
