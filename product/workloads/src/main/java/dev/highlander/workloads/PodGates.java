package dev.highlander.workloads;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lets the pods of a service start. A ReplicaSet creates the next pod as soon as the old one is told to stop; with one replica, the new pod stays behind its
 * scheduling gate until the old one has ended.
 */
final class PodGates {
    /** Beyond its grace period, for a node that is slow to report that a pod has ended. */
    private static final Duration SLOW_NODE = Duration.ofSeconds(10);

    private static final JsonMapper JSON = new JsonMapper();

    private final Applier applier;
    private final Reporter reporter;
    private final GuardStates guards;
    private final InstantSource clock;

    PodGates(Applier applier, Reporter reporter, GuardStates guards, InstantSource clock) {
        this.guards = guards;
        this.applier = applier;
        this.reporter = reporter;
        this.clock = clock;
    }

    /** Lets guarded pods start at once, as they wait for their lease by themselves; if possible not on a node that has just lost one. */
    void admitGuarded(Snapshot snapshot, List<Pod> pods) {
        for (Pod cached : pods.stream().filter(pod -> waits(pod) && GuardedPod.isGuarded(pod.getSpec())).toList()) {
            Pod pod = new PodBuilder(cached).build();
            guards.avoidLostNodes(snapshot.key(), pod.getSpec());
            open(pod);
        }
    }

    /** Opens the gates that may be opened. Returns whether a pod still waits. */
    boolean admit(Snapshot snapshot, Deployment deployment, List<Pod> cached) {
        if (cached.stream().noneMatch(PodGates::waits)
                || GuardedPod.isGuarded(deployment.getSpec().getTemplate().getSpec())
                || deployment.getSpec().getReplicas() == 0) {
            return false;
        }
        // The cache may not show a gate that was just opened, by this leader or the last.
        List<Pod> pods = applier.list(Pod.class, snapshot.key());
        if (deployment.getSpec().getReplicas() > 1) {
            pods.stream().filter(PodGates::waits).forEach(this::open);
            return false;
        }
        List<Pod> alive = pods.stream().filter(pod -> !isGated(pod) && !new PodFacts(pod).ended()).toList();
        Optional<Pod> next = pods.stream()
                .filter(pod -> waits(pod) && PodTemplates.program(pod).equals(PodTemplates.program(deployment)))
                .min(Comparator.comparing(pod -> pod.getMetadata().getName()));
        if (next.isEmpty() || !alive.stream().allMatch(this::isLost)) {
            return true;
        }
        open(next.get());
        alive.forEach(pod -> reporter.warn(snapshot, "NodeLost",
                "pod " + pod.getMetadata().getName() + " is replaced, as node " + pod.getSpec().getNodeName()
                        + " does not answer; if its process still runs there, there will be two"));
        return false;
    }

    /** A deletion timestamp is the end of the grace period. */
    private boolean isLost(Pod pod) {
        return Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
                .filter(end -> clock.instant().isAfter(end.plus(SLOW_NODE))).isPresent()
                && (pod.getSpec().getNodeName() == null || applier.isLost(pod.getSpec().getNodeName()));
    }

    private void open(Pod pod) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ArrayNode gates = patch.putObject("spec").putArray("schedulingGates");
        pod.getSpec().getSchedulingGates().stream().filter(gate -> !Marks.GATE.equals(gate.getName()))
                .forEach(gate -> gates.addObject().put("name", gate.getName()));
        if (pod.getSpec().getAffinity() != null) {
            patch.withObject("/spec").set("affinity", JSON.valueToTree(pod.getSpec().getAffinity()));
        }
        applier.patchWithoutEpoch(pod, patch);
    }

    private static boolean waits(Pod pod) {
        return isGated(pod) && !pod.isMarkedForDeletion();
    }

    private static boolean isGated(Pod pod) {
        return pod.getSpec().getSchedulingGates().stream().anyMatch(gate -> Marks.GATE.equals(gate.getName()));
    }
}
