package dev.highlander.workloads.internal.guard;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.guard.internal.UnguardedWriters;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the leader has last read in the Leases of one workload.
 *
 * @param vacant whether a lease has no live holder
 * @param lostNodes where its leases have lately expired
 * @param completion of a process, by its Lease; its pod may never show it
 * @param blocked why a lost pod is not replaced
 */
public record GuardState(GuardStatus status, boolean vacant, Set<String> lostNodes, Optional<Completion> completion,
        Optional<Fault> blocked) {
    static final GuardState NONE = new GuardState(GuardStatus.NONE, false, Set.of(), Optional.empty(),
            Optional.empty());
    /** Reasons that say why no pod holds the lease. */
    private static final Set<String> CAUSES = Set.of(GuardFaults.EGRESS_RESTRICTED, UnguardedWriters.REASON);

    /** The fingerprint that has completed, and the pod that ran it, if known. */
    public record Completion(String fingerprint, String pod) {}

    /** How many pods wait for these Leases. A holder that has stopped renewing is not one of them. */
    public static int standbys(List<Pod> pods, List<LeaseRecord> leases) {
        return (int) pods.stream().filter(Switchover::isAtGate).map(Pod::getMetadata)
                .filter(pod -> leases.stream().noneMatch(lease -> lease.get(Field.HOLDER).equals(pod.getName())
                        || lease.get(Field.POD_UID).equals(pod.getUid())))
                .count();
    }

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
                failover.lastFailoverGapMillis(), status.outdatedPods(), status.remedy(), status.protection(),
                status.protectionMessage(), status.witnesses());
        Phase phase = workload.phase();
        if (snapshot.key().kind() == WorkloadKind.CRON_JOB || phase == Phase.Refused || phase == Phase.Stopping) {
            return workload.with(guard);
        }
        List<Pod> pods = snapshot.observed().pods();
        Optional<Condition> ready = workload.condition(Condition.READY);
        if (!vacant) {
            return (workload.active() && !holderRuns(pods, status.holder())
                    ? withStoppedHolder(workload, snapshot, ready)
                    : workload).with(guard);
        }
        if (!workload.active() && !waitsInInitContainer(pods, phase)) {
            return workload.with(guard);
        }
        Optional<String> cause = ready.map(Condition::reason).filter(CAUSES::contains);
        if (cause.isPresent()) {
            return waiting(workload, snapshot, cause.get(), workload.lastError()).with(guard);
        }
        return waiting(workload, snapshot, "WaitingForLease",
                status.protection().equals(Protection.State.AwaitingWitnesses.name())
                        ? status.protectionMessage()
                        : "no pod of this cluster holds the lease, or its holder has stopped renewing it; the log of the container highlander-guard says why")
                .with(guard);
    }

    /** The lease is kept while a pod initialises or backs off, and a standby's main container looks like one that runs. */
    private static boolean holderRuns(List<Pod> pods, String holders) {
        List<String> names = List.of(holders.split(",", -1));
        List<Pod> holding = pods.stream().filter(pod -> names.contains(pod.getMetadata().getName())).toList();
        return holding.isEmpty() || holding.stream().anyMatch(pod -> new PodFacts(pod).running());
    }

    private static WorkloadStatus withStoppedHolder(WorkloadStatus workload, Snapshot snapshot,
            Optional<Condition> ready) {
        return ready.filter(_ -> !workload.healthy())
                .map(condition -> waiting(workload, snapshot, condition.reason(), condition.message()))
                .orElseGet(() -> waiting(workload, snapshot, "Starting", "the holder's program has not started yet"));
    }

    private static boolean waitsInInitContainer(List<Pod> pods, Phase phase) {
        return (phase == Phase.Pending || phase == Phase.Stalled)
                && pods.stream()
                        .anyMatch(pod -> new PodFacts(pod).phase().equals("Pending") && Switchover.isAtGate(pod));
    }

    private static WorkloadStatus waiting(WorkloadStatus workload, Snapshot snapshot, String reason, String message) {
        return new Finding(workload.phase() == Phase.Running ? Phase.Pending : workload.phase(), reason, message,
                false, false, false, workload.lastError(), Optional.empty())
                .status(new Figures(workload.podName(), workload.restarts(), workload.failuresInRow(),
                        workload.replicas(), workload.readyReplicas(),
                        workload.selector(), 0, ""), workload.observedGeneration(), snapshot.previous(),
                        snapshot.now());
    }

    GuardState withoutPods() {
        return new GuardState(new GuardStatus("", status.epoch(), 0, "", "", 0), true, lostNodes, completion,
                Optional.empty());
    }
}
