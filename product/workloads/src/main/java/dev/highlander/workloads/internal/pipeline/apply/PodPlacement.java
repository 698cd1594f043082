package dev.highlander.workloads.internal.pipeline.apply;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.failover.lease.GuardCache;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Steers a guarded pod that is not scheduled yet.
 *
 * @param architectures those of the guard's image
 */
public record PodPlacement(GuardCache guards, List<String> architectures) {
    /** Makes it avoid every suspect node, and its workload's own lost nodes most: after an outage of the API server, all are suspect. */
    public void steer(WorkloadKey key, PodSpec pod) {
        if (GuardedPod.isGuarded(pod)) {
            Set<String> own = guards.of(key).lostNodes();
            Set<String> all = new HashSet<>(guards.suspectNodes());
            all.addAll(own);
            Stream.of(own, all).distinct().forEach(nodes -> GuardedPod.avoid(pod, nodes));
            GuardedPod.requireArchitecture(pod, architectures);
        }
    }
}
