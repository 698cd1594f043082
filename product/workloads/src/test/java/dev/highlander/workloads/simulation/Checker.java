package dev.highlander.workloads.simulation;

import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.Guard;
import dev.highlander.workloads.guard.lease.GuardReport;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges a run by what really happens in the model, and keeps the first violation. */
final class Checker {
    private static final long LEASE = Shape.LEASE.toMillis();
    private static final long TOLERANCE = Guard.defaultOutageTolerance(Shape.LEASE).toMillis();
    /** The longest back-off and a failover, or the time for which the leader remembers a lost node. */
    private static final long SETTLING = 360_000;

    private final Cluster cluster;
    private final Statistics statistics;
    private Optional<Violation> violation = Optional.empty();
    private Machine lastNode;
    /** Empty while the program is down for no listed reason. */
    private Optional<Stop> stop = Optional.of(Stop.FIRST_START);
    /** The pods that were asked to hand over for a successor that could run. */
    private final Set<String> handingOver = new HashSet<>();
    private long downAt;
    private long toleratedAt;
    private long isolatedAt = Cluster.NEVER;
    private long reachedApiAt;
    private long agentDownAt = Cluster.NEVER;
    /** When a program last ran, or a live agent kept the lease for its restart. */
    private long heldAt;
    private long controllerStartedAt;
    private long outage;
    private Optional<Delay> delay = Optional.empty();
    private long delayed;

    enum Rule {
        NEVER_TWICE, STOPS_FOR_A_REASON, DOWN_FOR_A_BOUNDED_TIME, RECOVERS, KEEPS_HEALTHY_PODS, PAUSE_HOLDS,
        STATUS_IS_TRUE
    }

    record Violation(Rule rule, String detail) {}

    /** Why a program may stop although its twin does not. The limits in {@code docs/guard/guard.md} state each. */
    enum Stop {
        FIRST_START,
        /** It has crashed, or its node has lost power. The twin may be elsewhere, or come back sooner. */
        FAULT,
        /** Within the last lease, the holder has reached neither the API server nor a majority of its witnesses. */
        ISOLATED,
        /** It has run on its witnesses for the whole outage tolerance. */
        TOLERANCE_USED_UP,
        /** Within the last lease, its agent's container was down. */
        AGENT_DOWN,
        /** Its kubelet was away, and a standby waited or a node that had outlived that kubelet could take the pod. */
        HANDED_OVER,
        /** A taint has evicted its pod, as late as it would the twin. */
        EVICTED
    }

    Checker(Cluster cluster, Statistics statistics) {
        this.cluster = cluster;
        this.statistics = statistics;
        this.lastNode = cluster.nodes.getFirst();
    }

    Optional<Violation> violation() {
        return violation;
    }

    /** Where the program has last started. */
    Machine lastNode() {
        return lastNode;
    }

    long downAt() {
        return downAt;
    }

    /** The last fault has ended {@code calm} ago. */
    void tick(long calm) {
        cluster.guarded(cluster.lease().get(Field.HOLDER)).ifPresent(this::observeHolder);
        if (cluster.guarded().anyMatch(GuardedPodModel::isUp)) {
            outage = 0;
            delay = Optional.empty();
            return;
        }
        downAt = cluster.now();
        Delay current = Delay.of(cluster);
        toleratedAt = current == Delay.OUTAGE_TOLERANCE ? downAt : toleratedAt;
        require(Math.min(calm, downAt - toleratedAt) < SETTLING + cluster.shape.startSeconds() * 1000L
                && calm < 4 * TOLERANCE,
                Rule.RECOVERS, "the faults are over, and the program stays down");
        if (cluster.pods.stream().noneMatch(pod -> pod.replica.group.equals("twin") && pod.isUp())) {
            delay = Optional.empty();
            return;
        }
        require(stop.isPresent(), Rule.STOPS_FOR_A_REASON,
                "the twin is up, and the program was stopped for no listed reason");
        if (!delay.equals(Optional.of(current))) {
            cluster.log("down while the twin is up: " + current);
            delay = Optional.of(current);
            delayed = 0;
        }
        delayed += Cluster.TICK;
        outage += Cluster.TICK;
        statistics.add(current, delayed);
        stop.ifPresent(reason -> statistics.add(reason, outage));
        require(delayed <= current.bound(), Rule.DOWN_FOR_A_BOUNDED_TIME, current + " lasts too long");
    }

    void started(GuardedPodModel pod) {
        cluster.log(pod.name + " starts the program");
        lastNode = pod.node();
        // The request may have come between the acquisition and this start.
        if (cluster.lease().get(Field.SWITCHOVER).isEmpty()) {
            handingOver.remove(pod.name);
        }
        require(cluster.guarded().noneMatch(other -> other != pod && other.gate.hasProcesses()), Rule.NEVER_TWICE,
                pod.name + " starts while another pod runs the program");
    }

    void stopped(GuardedPodModel pod, GateModel.End end) {
        require(cluster.scenario != Scenario.BYSTANDER, Rule.STOPS_FOR_A_REASON,
                "the loss of another node stops the program");
        stop = reason(pod, end);
        outage = 0;
        cluster.log(
                pod.name + "'s program is ended by " + end + ": " + stop.map(Stop::name).orElse("no listed reason"));
    }

    void controllerStarted() {
        controllerStartedAt = cluster.now();
    }

    /** By the leader. */
    void removed(GuardedPodModel pod) {
        cluster.log("the leader removes " + pod.name);
        require(cluster.pauses == 0, Rule.PAUSE_HOLDS, pod.name + " is removed during a pause");
        require(cluster.now() - pod.node().troubledAt < SETTLING, Rule.KEEPS_HEALTHY_PODS,
                pod.name + " is removed from a node that has had no fault");
    }

    /** By more than a renewal. */
    void leaseChanged(LeaseRecord before, LeaseRecord after) {
        boolean paused = !before.get(Field.PAUSED).isEmpty();
        boolean asked = !before.get(Field.SWITCHOVER).isEmpty();
        String holder = after.get(Field.HOLDER);
        if (!asked && !after.get(Field.SWITCHOVER).isEmpty()) {
            cluster.log(holder + " is asked to hand over");
            require(!paused, Rule.PAUSE_HOLDS, holder + " is asked to hand over during a pause");
            cluster.guarded(holder).filter(this::hasReasonToMove).ifPresent(pod -> handingOver.add(pod.name));
        }
        if (!holder.equals(before.get(Field.HOLDER))) {
            cluster.log("the Lease " + (holder.isEmpty() ? "is free: " + after.get(Field.CAUSE) : "names " + holder));
            heldAt = holder.isEmpty() ? heldAt : cluster.now();
            require(!paused || asked || holder.isEmpty() || cluster.guarded(after.get(Field.PREVIOUS_HOLDER))
                    .filter(last -> !last.deleted && !last.name.equals(holder)).isEmpty(), Rule.PAUSE_HOLDS,
                    "the program moves during a pause");
        }
    }

    /** By a leader that has been able to read the Lease since {@code blindAt}. */
    void reported(GuardReport report, long blindAt) {
        // A restarted witness refuses to clear for one lease, as if it heard the holder. Of three that can decide, until the leader asks again.
        if (cluster.witnesses().size() == 3 && cluster.now() - controllerStartedAt <= LEASE + LEASE / 3) {
            return;
        }
        require((report.vacant() && report.status().holder().isEmpty()) || cluster.since(heldAt, blindAt) <= LEASE,
                Rule.STATUS_IS_TRUE, "the status names a holder, and the program has run nowhere for a lease");
    }

    private void observeHolder(GuardedPodModel pod) {
        long now = cluster.now();
        if (pod.node().reachesApi()) {
            reachedApiAt = now;
        } else if (!reachesWitnesses(pod)) {
            isolatedAt = now;
        }
        agentDownAt = pod.sidecar.running ? agentDownAt : now;
        heldAt = pod.gate.hasProcesses() || (pod.sidecar.running && (reachedApiAt == now || isolatedAt < now))
                ? now
                : heldAt;
    }

    private boolean reachesWitnesses(GuardedPodModel pod) {
        List<Witness> witnesses = cluster.witnesses();
        return 2 * witnesses.stream().filter(witness -> cluster.reach(pod.node().partitions, witness)
                .filter(process -> process.self().id().equals(witness.id())).isPresent()).count() > witnesses.size();
    }

    private boolean hasReasonToMove(GuardedPodModel holder) {
        Machine own = holder.node();
        return (!own.connected || holder.evicted) && (cluster.guarded().anyMatch(GuardedPodModel::standsBy)
                || (cluster.shape.placement() == Shape.Placement.FREE && cluster.nodes.stream()
                        .anyMatch(node -> node.ready && node.heartbeatAt >= own.heartbeatAt + Machine.HEARTBEAT)));
    }

    private Optional<Stop> reason(GuardedPodModel pod, GateModel.End end) {
        long now = cluster.now();
        boolean overdue = end == GateModel.End.DEADLINE;
        return Stream.of(Stop.values()).filter(reason -> switch (reason) {
            case FIRST_START -> false;
            case FAULT -> end == GateModel.End.FAULT;
            case ISOLATED -> overdue && now - isolatedAt < LEASE;
            case TOLERANCE_USED_UP -> overdue && now - reachedApiAt > TOLERANCE * 9 / 10;
            case AGENT_DOWN -> overdue && now - agentDownAt < LEASE;
            case HANDED_OVER -> handingOver.contains(pod.name);
            case EVICTED -> end == GateModel.End.KUBELET && pod.evicted
                    && pod.toleration() == PodModel.DEFAULT_TOLERATION;
        }).findFirst();
    }

    private void require(boolean holds, Rule rule, String detail) {
        if (!holds && violation.isEmpty()) {
            violation = Optional.of(new Violation(rule, detail));
        }
    }
}
