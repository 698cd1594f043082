package dev.highlander.workloads.guard.failover;

import dev.highlander.host.StartClaim;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.objects.SchedulingGate;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.storage.PodVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Steers a pod that is not scheduled yet.
 *
 * @param architectures those of the guard's image
 * @param failover steers the pods of host programs with {@code failover}
 */
public record PodPlacement(GuardCache guards, List<String> architectures, BiConsumer<WorkloadKey, Pod> failover) {

    /** For the pod of a process, before its creation. With a disk it gets the scheduling gate, so that it can wait for a detach. It is steered there. */
    public void prepare(WorkloadKey key, Pod pod) {
        PodSpec spec = pod.getSpec();
        boolean mayHaveDisk = PodVolume.of(spec).stream().anyMatch(PodVolume::needsDetach);
        boolean namesNode = spec.getNodeName() != null && !spec.getNodeName().isEmpty();
        if (GuardedPod.isGuarded(spec) && mayHaveDisk && !namesNode) {
            SchedulingGate.close(pod);
        } else {
            steer(key, pod);
        }
    }

    public void steer(WorkloadKey key, Pod pod) {
        if (StartClaim.isRequired(pod)) {
            failover.accept(key, pod);
        } else {
            steerGuarded(key, pod.getSpec());
        }
    }
    /** Makes it avoid every suspect node, and its workload's own lost nodes most: after an outage of the API server, all are suspect. */
    private void steerGuarded(WorkloadKey key, PodSpec pod) {
        if (GuardedPod.isGuarded(pod)) {
            Set<String> own = guards.of(key).lostNodes();
            Set<String> all = new HashSet<>(guards.suspectNodes());
            all.addAll(own);
            Stream.of(own, all).distinct().forEach(nodes -> GuardedPod.avoid(pod, nodes));
            GuardedPod.requireArchitecture(pod, architectures);
        }
    }
}
