package dev.highlander.workloads.simulation;

import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.workloads.guard.failover.GuardAction;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.placement.Nodes;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A fault that is planted in what the product sees or does, to show that the {@link Checker} finds it. */
enum Mistake {
    NONE,
    /** Every pod on a silent node is force-deleted, also when all kubelets are cut off. */
    REMOVES_PODS_OF_SILENT_CLUSTER,
    /** A holder on the only silent node is asked to hand over, wherever it could run. */
    HANDS_OVER_WITHOUT_SUCCESSOR, SHORT_TOLERATIONS_WHEN_PINNED,
    /** A pod whose lease has expired is removed, although only its agent was down. */
    REMOVES_POD_OF_KILLED_AGENT,
    /** A standby asks for a hand-over when the program has been starting for three minutes. */
    KILLS_SLOW_START, IGNORES_OUT_OF_SERVICE, IGNORES_PAUSE, FREES_WITHOUT_CLEARANCE,
    /** A Lease is freed when several renewals are missing, before its duration has passed. */
    FREES_TOO_EARLY,
    /** A replaced standby counts as evidence, although the two other witnesses are a majority. */
    ONE_OF_THREE_IS_EVIDENCE;

    GuardSnapshot decorate(GuardSnapshot real) {
        GuardTarget target = real.target();
        return new GuardSnapshot(
                new GuardTarget(target.key(), target.pods(), target.injected(),
                        target.pause().filter(_ -> this != IGNORES_PAUSE),
                        target.pinned()),
                real.leases().stream().map(this::decorate).toList(), real.nodes(), real.volumes(),
                real.egressPolicies(), real.fault(), real.now());
    }

    private ObservedLease decorate(ObservedLease real) {
        LeaseView view = this == FREES_TOO_EARLY && real.view().state() == LeaseView.State.SILENT
                ? new LeaseView(LeaseView.State.EXPIRED, real.view().record(), real.view().obstacle())
                : real.view();
        return new ObservedLease(real.name(), real.pods(), view, real.recovering(),
                this == IGNORES_OUT_OF_SERVICE ? Duration.ZERO : real.outOfServiceFor(), real.noNewPod(),
                real.pollAfter());
    }

    /** The Lease as it is read from a node. With the mistake, a deleted standby of that node looks like the only witness. */
    LeaseRecord decorate(LeaseRecord real, Machine node, Cluster cluster) {
        if (this != ONE_OF_THREE_IS_EVIDENCE) {
            return real;
        }
        for (Witness witness : new WitnessedLease(real).witnesses()) {
            boolean deleted = cluster.pods.stream().noneMatch(pod -> pod.name.equals(witness.name()) && !pod.deleted);
            if (deleted && witness.node().equals(node.name)) {
                String entry = Stream.of(real.get(Field.WITNESS_QUORUM).split(" ", -1))
                        .filter(listed -> listed.startsWith(witness.name() + ",")).findFirst().orElse("");
                return entry.isEmpty() ? real : real.with(Field.WITNESS_QUORUM, "").with(Field.WITNESSES, entry);
            }
        }
        return real;
    }

    /** The leader's way to the witnesses. */
    Network decorate(Network real) {
        return this != FREES_WITHOUT_CLEARANCE
                ? real
                : (witnesses, _, _) -> witnesses.stream().collect(Collectors.toMap(witness -> witness, _ -> true));
    }

    /** What the leader does beside its plan. */
    Stream<GuardAction> actions(GuardSnapshot snapshot) {
        return snapshot.leases().stream().filter(_ -> !snapshot.isPaused())
                .flatMap(lease -> lease.pods().stream().flatMap(pod -> action(snapshot.nodes(), lease, pod).stream()));
    }

    /** What a standby does beside its agent. */
    void disturb(Cluster cluster) {
        if (this == KILLS_SLOW_START && cluster.guarded().anyMatch(GuardedPodModel::standsBy)
                && cluster.guarded().anyMatch(pod -> pod.isStarting() && pod.gate.age() == 180_000)) {
            Optional<LeaseRecord> _ = cluster.write(Shape.LEASE_NAME,
                    cluster.lease().with(Field.SWITCHOVER, LeaseRecord.ANYBODY));
        }
    }

    private Optional<GuardAction> action(Nodes nodes, ObservedLease lease, Pod pod) {
        LeaseView view = lease.view();
        int silent = nodes.census().map(Nodes.Census::silent).orElse(0);
        Optional<GuardAction> removal = Optional
                .of(new GuardAction.RemovePod(pod, GuardAction.RemovalCause.SILENT_NODE,
                        Optional.of(new PodBuilder(pod).build())));
        return switch (this) {
            case REMOVES_PODS_OF_SILENT_CLUSTER ->
                removal.filter(_ -> silent > 1 && silent == nodes.census().orElseThrow().all() && view.isHeldBy(pod));
            case REMOVES_POD_OF_KILLED_AGENT -> removal.filter(_ -> view.record().isFree()
                    && view.record().get(Field.LOST_POD_UID).equals(pod.getMetadata().getUid()));
            case HANDS_OVER_WITHOUT_SUCCESSOR -> nodes.of(pod)
                    .filter(node -> node.isSilent() && silent == 1 && view.isHeldBy(pod) && !view.isAskedToHandOver())
                    .map(_ -> new GuardAction.WriteLease(lease.name(), view.askedToHandOver(),
                            GuardAction.Purpose.HAND_OVER, Optional.empty()));
            default -> Optional.empty();
        };
    }
}
