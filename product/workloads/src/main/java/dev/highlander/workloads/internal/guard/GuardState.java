package dev.highlander.workloads.internal.guard;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import java.util.Optional;
import java.util.Set;

/**
 * What the leader has last read in the Leases of one workload.
 *
 * @param vacant whether a lease has no live holder
 * @param lostNodes where its leases have lately expired
 * @param completion of a process, by its Lease; its pod may never show it
 */
public record GuardState(GuardStatus status, boolean vacant, Set<String> lostNodes, Optional<Completion> completion) {
    static final GuardState NONE = new GuardState(GuardStatus.NONE, false, Set.of(), Optional.empty());

    /** The fingerprint that has completed, and the pod that ran it, if known. */
    public record Completion(String fingerprint, String pod) {}

    public Optional<String> completedBy(String fingerprint) {
        return completion.filter(done -> done.fingerprint.equals(fingerprint)).map(Completion::pod)
                .filter(pod -> !pod.isEmpty());
    }

    /** A status with the guard's part. A container that waits at its gate looks like one that runs, so only a holder makes a workload active. */
    public WorkloadStatus addTo(WorkloadStatus workload, Snapshot snapshot) {
        if (equals(NONE)) {
            return workload;
        }
        GuardStatus failover = status.lastFailoverTime().isEmpty() ? snapshot.previous().guard() : status;
        GuardStatus guard = new GuardStatus(status.holder(), status.epoch(), status.standbys(),
                failover.lastFailoverTime(), failover.lastFailoverCause(),
                failover.lastFailoverGapMillis(), status.outdatedPods(), status.remedy());
        Phase phase = workload.phase();
        if (!vacant || !workload.active() || snapshot.key().kind() == WorkloadKind.CRON_JOB || phase == Phase.Refused
                || phase == Phase.Stopping) {
            return workload.with(guard);
        }
        return new Finding(phase == Phase.Running ? Phase.Pending : phase, "WaitingForLease",
                "no pod of this cluster holds the lease, or its holder has stopped renewing it; the log of the container highlander-guard says why",
                false, false, false, workload.lastError(), Optional.empty())
                .status(new Figures(workload.podName(), workload.restarts(), workload.failuresInRow(),
                        workload.replicas(), workload.readyReplicas(),
                        workload.selector(), 0, ""), workload.observedGeneration(), snapshot.previous(), snapshot.now())
                .with(guard);
    }

    GuardState withoutPods() {
        return new GuardState(new GuardStatus("", status.epoch(), 0, "", "", 0), true, lostNodes, completion);
    }
}
