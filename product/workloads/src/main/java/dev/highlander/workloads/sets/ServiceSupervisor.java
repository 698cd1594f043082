package dev.highlander.workloads.sets;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.LostNodeTolerations;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.SchedulingGate;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.SupersededPods;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.pipeline.apply.KindSupervisor;
import dev.highlander.workloads.pipeline.apply.Supervision;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A ReplicaSet creates the next pod as soon as the old one is told to stop. With one replica, the leader keeps it gated until the old one has ended, which
 * a lost node cannot confirm. Guarded pods wait for the lease instead, and the leader only stops {@link SupersededPods}.
 */
public record ServiceSupervisor(LeaderApi leader) implements KindSupervisor {
    @Override
    public Supervision supervise(Snapshot snapshot, HasMetadata main) {
        Deployment deployment = (Deployment) main;
        if (GuardedPod.isGuarded(deployment.getSpec().getTemplate().getSpec())) {
            if (!snapshot.paused()) {
                new SupersededPods(leader).stop(ObjectName.of(main), snapshot.observed().pods());
            }
            return Supervision.NONE;
        }
        if (deployment.getSpec().getReplicas() == 1 && waitsForNode(snapshot)
                && !SchedulingGate.isIn(deployment.getSpec().getTemplate().getSpec())) {
            // Without a gate, the next pod would start as soon as Kubernetes evicts this one.
            snapshot.observed().pods().stream().filter(LostNodeTolerations::areMissingIn)
                    .forEach(leader.api()::tolerateLostNode);
        }
        if (snapshot.observed().pods().stream().noneMatch(SchedulingGate::isWaiting)
                || deployment.getSpec().getReplicas() == 0) {
            return Supervision.NONE;
        }
        // The cache may not show a gate that was just opened, by this leader or the last.
        List<Pod> pods = leader.reader().list(Pod.class, snapshot.scope());
        if (deployment.getSpec().getReplicas() > 1 && !isPausedSingleton(snapshot)) {
            pods.stream().filter(SchedulingGate::isWaiting).forEach(pod -> leader.api().openGate(pod));
            return Supervision.NONE;
        }
        List<Pod> alive = pods.stream().filter(pod -> !SchedulingGate.isClosed(pod) && !new PodFacts(pod).ended())
                .toList();
        Optional<Pod> next = pods.stream().filter(
                pod -> SchedulingGate.isWaiting(pod) && PodTemplates.program(pod).equals(PodTemplates.program(main)))
                .min(Comparator.comparing(pod -> pod.getMetadata().getName()));
        if (next.isEmpty() || (snapshot.paused() && !alive.isEmpty())
                || !alive.stream().allMatch(pod -> isLost(pod, snapshot.now(), leader.reader()))) {
            return new Supervision(Optional.empty(), Optional.of(Plan.RESYNC));
        }
        for (Pod lost : alive) {
            if (lost.getSpec().getNodeName() != null && waitsForNode(snapshot)) {
                return new Supervision(Optional.of(nodeLost(lost)), Optional.of(Plan.RESYNC));
            }
        }
        leader.api().openGate(next.get());
        alive.forEach(pod -> leader.events().warning(snapshot.subject(), Reason.NodeLost,
                "pod " + pod.getMetadata().getName() + " is replaced, as node "
                        + pod.getSpec().getNodeName()
                        + " does not answer; if its process still runs there, there will be two"));
        return Supervision.NONE;
    }

    private static boolean waitsForNode(Snapshot snapshot) {
        return !(snapshot.rendering().map(Rendering::spec).orElse(null) instanceof ServiceSpec service
                && service.effectiveNodeLossPolicy() == NodeLossPolicy.REPLACE);
    }

    private static Fault nodeLost(Pod pod) {
        String node = pod.getSpec().getNodeName();
        return Reason.NodeLost.fault("pod " + pod.getMetadata().getName() + " may still run on node " + node
                + ", which does not answer, so the next one waits. If the node is off, run `kubectl taint node " + node
                + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`. With a `guard` it fails over by itself");
    }

    /** In a pause nobody takes back the replicas that somebody has added to the Deployment. */
    private static boolean isPausedSingleton(Snapshot snapshot) {
        return snapshot.paused() && snapshot.rendering()
                .filter(rendering -> rendering.spec() instanceof ServiceSpec service && service.replicas() <= 1)
                .isPresent();
    }

    /** A deletion timestamp is the end of the grace period. */
    private static boolean isLost(Pod pod, Instant now, ApiReader reader) {
        return Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
                .filter(end -> now.isAfter(end.plus(UnguardedWriters.SLOW_NODE))).isPresent()
                && (pod.getSpec().getNodeName() == null || NodeView.isLost(reader.node(pod.getSpec().getNodeName())));
    }
}
