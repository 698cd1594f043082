package dev.highlander.workloads.internal.service;

import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.apply.SchedulingGate;
import dev.highlander.workloads.internal.desired.Rendering;
import dev.highlander.workloads.internal.plan.KindStrategy;
import dev.highlander.workloads.internal.plan.ObjectPlanner;
import dev.highlander.workloads.internal.plan.Plan;
import dev.highlander.workloads.internal.process.PodPlanner;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.internal.status.ReplicaStatus;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A ReplicaSet creates the next pod as soon as the old one is told to stop. With one replica, the leader keeps it gated until the old one has ended. */
public final class ServiceStrategy implements KindStrategy {
    @Override
    public Plan plan(Snapshot snapshot) {
        // A guarded pod does not exclude an unguarded one, so a service stops before it gains or loses its guard.
        boolean guarded = snapshot.rendering().flatMap(Rendering::guard).isPresent();
        Optional<String> blockingPod = snapshot.observed().pods().stream()
                .filter(pod -> GuardedPod.isGuarded(pod.getSpec()) != guarded && !new PodFacts(pod).ended()).findFirst()
                .map(pod -> "pod " + pod.getMetadata().getName());
        return ObjectPlanner.plan(snapshot, blockingPod).requeue(ReplicaStatus.untilStalled(snapshot));
    }

    @Override
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        return ReplicaStatus.of(snapshot, plan, fault);
    }

    @Override
    public Map<String, Object> details(Snapshot snapshot, Plan plan) {
        return ReplicaStatus.details(snapshot.main());
    }

    @Override
    public Supervision supervise(Snapshot snapshot, HasMetadata main, LeaderContext leader) {
        Deployment deployment = (Deployment) main;
        if (snapshot.observed().pods().stream().noneMatch(SchedulingGate::isWaiting)
                || deployment.getSpec().getReplicas() == 0
                || GuardedPod.isGuarded(deployment.getSpec().getTemplate().getSpec())) {
            return Supervision.NONE;
        }
        // The cache may not show a gate that was just opened, by this leader or the last.
        List<Pod> pods = leader.reader().list(Pod.class, snapshot.scope());
        if (deployment.getSpec().getReplicas() > 1) {
            pods.stream().filter(SchedulingGate::isWaiting).forEach(pod -> SchedulingGate.open(leader.api(), pod));
            return Supervision.NONE;
        }
        List<Pod> alive = pods.stream().filter(pod -> !SchedulingGate.isClosed(pod) && !new PodFacts(pod).ended())
                .toList();
        Optional<Pod> next = pods.stream().filter(
                pod -> SchedulingGate.isWaiting(pod) && PodTemplates.program(pod).equals(PodTemplates.program(main)))
                .min(Comparator.comparing(pod -> pod.getMetadata().getName()));
        if (next.isEmpty() || !alive.stream().allMatch(pod -> isLost(pod, snapshot.now(), leader.reader()))) {
            return new Supervision(Optional.empty(), Optional.of(Plan.RESYNC));
        }
        SchedulingGate.open(leader.api(), next.get());
        alive.forEach(pod -> leader.events().warning(snapshot, "NodeLost",
                "pod " + pod.getMetadata().getName() + " is replaced, as node "
                        + pod.getSpec().getNodeName()
                        + " does not answer; if its process still runs there, there will be two"));
        return Supervision.NONE;
    }

    /** A deletion timestamp is the end of the grace period. */
    private static boolean isLost(Pod pod, Instant now, ApiReader reader) {
        return Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
                .filter(end -> now.isAfter(end.plus(PodPlanner.SLOW_NODE))).isPresent()
                && (pod.getSpec().getNodeName() == null || reader.isNodeLost(pod.getSpec().getNodeName()));
    }
}
