package dev.highlander.workloads.guard.lease;

import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.guard.placement.Nodes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything that the guard's plan and status of one workload depend on.
 *
 * @param egressPolicies the NetworkPolicies that may keep a waiting agent from the API server
 * @param fault why something could not be read
 */
public record GuardSnapshot(GuardTarget target, List<ObservedLease> leases, Nodes nodes,
        Volumes volumes,
        List<String> egressPolicies, Optional<Fault> fault, Instant now) {
    /** Of the Leases alone, as a standby and the CLI have it. */
    public GuardSnapshot(GuardTarget target, List<ObservedLease> leases, Instant now) {
        this(target, leases, Nodes.NONE, Volumes.NONE, List.of(), Optional.empty(), now);
    }

    /** The pause that somebody has set on a Lease. */
    public Optional<Pause> directPause() {
        return leases.stream().filter(lease -> lease.view().isPausedDirectly()).findFirst()
                .map(_ -> new Pause(false, "", ""));
    }

    public boolean isPaused() {
        return target.pause().or(this::directPause).isPresent();
    }
}
