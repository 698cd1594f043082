package dev.highlander.workloads.simulation;

import dev.highlander.guard.internal.witness.Evidence;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.workloads.simulation.Machine.Trouble;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Why a program that has had a {@link Checker.Stop reason to stop} may still be down while its twin is up. The first that applies counts. The limits in
 * {@code docs/guard/guard.md} state each.
 */
enum Delay {
    /** The program has been started again, and needs its time. */
    STARTING(1200),
    /** Nobody can take the lease or label a pod. */
    API_SERVER_AWAY(Delay.UNTIL_THE_FAULT_ENDS),
    /** A pause keeps the lease for the last holder, and its pod in place. */
    PAUSED(Delay.UNTIL_THE_FAULT_ENDS),
    /** No pod can be created or labelled. */
    WEBHOOK_DOWN(Delay.UNTIL_THE_FAULT_ENDS),
    /** The kubelet waits before it restarts the agent or the program. */
    BACK_OFF(300),
    /** The holder and a majority of its witnesses are out of reach, and the leader has no evidence that it is gone. */
    OUTAGE_TOLERANCE(900 + 30),
    /** The pod is pinned to a node that is away, its volume is attached to one, or most nodes are away. */
    NO_NODE(Delay.UNTIL_THE_FAULT_ENDS),
    /** A controller is installed and none leads, so no pod is removed or let through its scheduling gate. */
    NO_LEADER(Delay.UNTIL_THE_FAULT_ENDS),
    /** A pod is on a node that is away, and no controller is installed, so it is replaced when Kubernetes evicts it. */
    NOT_EVICTED_YET(55 + 300 + 20),
    /** The only pod, or a holder that still runs, is on a node that is away: Kubernetes needs 55 s to notice, and the leader may wait two minutes more. */
    NODE_NOT_GIVEN_UP(55 + 120 + 20),
    /** A lease is waited out, and the next pod starts. */
    FAILOVER(45);

    /** For a condition that only holds during a fault, and the election or heartbeat after it. */
    private static final int UNTIL_THE_FAULT_ENDS = Integer.MAX_VALUE;

    private final int seconds;

    Delay(int seconds) {
        this.seconds = seconds;
    }

    static Delay of(Cluster cluster) {
        return Stream.of(values()).filter(delay -> delay.applies(cluster)).findFirst().orElseThrow();
    }

    /** For how long it may apply without a break. */
    long bound() {
        return seconds * 1000L;
    }

    private boolean applies(Cluster cluster) {
        return switch (this) {
            case STARTING -> cluster.guarded().anyMatch(GuardedPodModel::isStarting);
            case API_SERVER_AWAY -> cluster.apiOutages > 0
                    || cluster.guarded().anyMatch(pod -> pod.runs() && !pod.node().reachesApi());
            case PAUSED -> cluster.pauses > 0;
            case WEBHOOK_DOWN -> cluster.webhookOutages > 0;
            case BACK_OFF -> cluster.guarded().anyMatch(pod -> pod.main.isBackingOff() || pod.sidecar.isBackingOff());
            case OUTAGE_TOLERANCE -> awaitsTolerance(cluster);
            case NO_NODE -> hasNoNode(cluster);
            case NO_LEADER -> cluster.shape.controller() && cluster.controlPlane.leader().isEmpty();
            case NOT_EVICTED_YET -> !cluster.shape.controller() && NODE_NOT_GIVEN_UP.applies(cluster);
            case NODE_NOT_GIVEN_UP -> cluster.guarded()
                    .anyMatch(pod -> !pod.deleted && pod.bound.filter(node -> !node.connected).isPresent()
                            && (pod.gate.hasProcesses() || cluster.guarded().noneMatch(GuardedPodModel::standsBy)));
            case FAILOVER -> true;
        };
    }

    private static boolean awaitsTolerance(Cluster cluster) {
        List<Witness> witnesses = cluster.witnesses();
        Machine node = cluster.node(cluster.lease().get(Field.NODE)).orElse(null);
        if (node == null || witnesses.isEmpty()
                || 2 * witnesses.stream().filter(witness -> cluster.reach(Set.of(), witness).isPresent())
                        .count() >= witnesses.size()) {
            return false;
        }
        boolean rebooted = node.connected && Evidence.hasRebooted(cluster.lease(), node.name, node.bootId);
        return cluster.controlPlane.leader().isEmpty() || !(rebooted || node.has(Trouble.OUT_OF_SERVICE));
    }

    private static boolean hasNoNode(Cluster cluster) {
        List<Machine> counted = cluster.nodes.stream().filter(node -> !node.has(Trouble.OUT_OF_SERVICE)).toList();
        return counted.isEmpty() || 2 * counted.stream().filter(node -> !node.connected).count() > counted.size()
                || switch (cluster.shape.placement()) {
                    case FREE -> false;
                    case PINNED -> !cluster.nodes.getFirst().connected;
                    case READ_WRITE_ONCE -> cluster.guarded().anyMatch(
                            pod -> cluster.nodes.stream()
                                    .noneMatch(node -> node.connected && pod.replica.canMountOn(node)));
                };
    }
}
