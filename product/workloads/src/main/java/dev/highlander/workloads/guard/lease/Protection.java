package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.internal.witness.Takeover;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramLock;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Whether the holder of one Lease would outlast an outage of the API server. */
public record Protection(State state, String message, List<String> witnesses) {
    private static final String ON_WITNESSES = "the holder cannot renew its lease, and runs on its witnesses until the outage tolerance ends";

    /** As the status names them, from the best to the worst. */
    public enum State {
        Protected, Off, Unprotected, OnWitnesses, AwaitingWitnesses
    }

    /** Empty for a Lease that nobody holds or waits for. */
    public static Optional<Protection> of(ObservedLease observed) {
        LeaseView view = observed.view();
        WitnessedLease lease = view.witnessed();
        List<String> names = lease.witnesses().stream().map(Witness::name).toList();
        return switch (view.state()) {
            case VOUCHED -> Optional.of(new Protection(State.OnWitnesses, ON_WITNESSES, names));
            case AWAITING_WITNESSES ->
                Optional.of(new Protection(State.AwaitingWitnesses, explainWait(observed), names));
            case MISSING, HELD, SILENT, EXPIRED, RELEASED, FREE -> observed.holderPod().map(
                    holder -> names.isEmpty()
                            ? withoutWitnesses(lease, holder)
                            : new Protection(State.Protected, weakness(lease), names));
        };
    }

    /** A status with the worst of a workload's Leases. */
    static GuardStatus addTo(GuardStatus status, List<Protection> leases) {
        return leases.stream().max(Comparator.comparing(Protection::state))
                .map(worst -> status.withProtection(worst.state.name(), worst.message,
                        leases.stream().flatMap(lease -> lease.witnesses.stream()).distinct().sorted().toList()))
                .orElse(status);
    }

    /** A server has no kubectl. Its command needs a Lease that reliably names the holder's server. */
    private static String explainWait(ObservedLease observed) {
        LeaseView view = observed.view();
        Pod pod = observed.pods().getFirst();
        String server = view.record().get(LeaseRecord.Field.NODE);
        ServerEpoch epoch = view.server().flatMap(_ -> LockRecords.serverOf(view.record())).orElse(null);
        if (HostProgram.isIn(pod.getSpec()) && view.obstacle() == Takeover.Obstacle.NO_RESPONSE && !server.isEmpty()
                && !view.record().isRestored()) {
            return view.obstacle().explain(view.witnessed(), "If server " + server
                    + " is certainly off: highlander servers remove " + server + " --confirm-off --force-failover");
        }
        if (epoch != null) {
            return view.obstacle().explain(view.witnessed(), ServerEpoch.NAMESPACE, epoch.lease());
        }
        return view.obstacle().explain(view.witnessed(), pod.getMetadata().getNamespace(), observed.name());
    }

    private static String weakness(WitnessedLease lease) {
        if (lease.toleratesLossOfOne()) {
            return "";
        }
        return "the program stops if the API server is lost together with node "
                + lease.witnesses().stream().map(Witness::node).collect(Collectors.joining(" or "))
                + "; to prevent that, run controllers on three nodes, either all in one zone or each in its own";
    }

    private static Protection withoutWitnesses(WitnessedLease lease, Pod holder) {
        if (lease.wantsWitnesses()) {
            List<String> candidates = lease.candidates().stream().map(Witness::name).toList();
            String ports = lease.candidates().stream().map(witness -> Integer.toString(witness.port())).distinct()
                    .collect(Collectors.joining(" and "));
            return unprotected(candidates.isEmpty()
                    ? "no standby or controller on another node has offered to be a witness; add one"
                    : "the holder has not reached " + String.join(" or ", candidates)
                            + "; if this lasts, check that NetworkPolicies and the nodes' firewalls or security groups"
                            + " allow TCP or UDP port " + ports);
        }
        if (GuardedPod.outageTolerance(holder).isZero()) {
            return new Protection(State.Off, "", List.of());
        }
        return unprotected(ProgramLock.isNeededBy(holder.getSpec())
                ? "the lease of its server is not known"
                : "the holder's agent is too old to use witnesses; it takes a new pod with a current guard image");
    }

    private static Protection unprotected(String message) {
        return new Protection(State.Unprotected, message, List.of());
    }
}
