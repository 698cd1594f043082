package dev.highlander.workloads.guard.lease;

import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.storage.PodStorage;
import java.util.Optional;
import java.util.Set;

/**
 * What the Leases of one workload say.
 *
 * @param vacant whether a lease has no live holder
 * @param lostNodes where its leases have lately expired
 * @param completion of a process, by its Lease; its pod may never show it
 * @param fault why the workload is of no use, where its pods do not show it
 * @param blocked why a pod on a silent node is left there
 * @param storage of a pod that has mounted an unfenced volume, if there is one; only the leader reads it
 * @param failover the one in progress; of a persistent set, the one in the earliest phase
 */
public record GuardReport(GuardStatus status, boolean vacant, Set<String> lostNodes, Optional<Completion> completion,
        Optional<Fault> fault, Optional<Fault> blocked, Optional<Pause> pause, PodStorage storage,
        Optional<Failover> failover) {
    /** Of a workload without a guard. */
    public static final GuardReport NONE = new GuardReport(GuardStatus.NONE, false, Set.of(), Optional.empty(),
            Optional.empty(), Optional.empty(), Optional.empty(), PodStorage.NONE, Optional.empty());

    /** The fingerprint that has completed, and the pod that ran it, if known. */
    public record Completion(String fingerprint, String pod) {}

    /** A phase, and what it waits for. */
    public record Failover(FailoverPhase phase, String message) {}

    public boolean isGuarded() {
        return vacant || !status.equals(GuardStatus.NONE);
    }

    public boolean waitsForUnfencedVolume() {
        return blocked.filter(why -> why.reason().equals(Reason.UnfencedVolume.name())).isPresent();
    }

    public Optional<String> completedBy(String fingerprint) {
        return completion.filter(done -> done.fingerprint.equals(fingerprint)).map(Completion::pod)
                .filter(pod -> !pod.isEmpty());
    }

    /** The same with a stored pause, which goes before one on a Lease. */
    public GuardReport under(Optional<Pause> stored) {
        return stored.isEmpty()
                ? this
                : new GuardReport(status, vacant, lostNodes, completion, fault, blocked, stored, storage, failover);
    }

    public GuardReport with(Optional<Fault> rejection) {
        return new GuardReport(status, vacant, lostNodes, completion, rejection.or(this::fault), blocked, pause,
                storage, failover);
    }
}
