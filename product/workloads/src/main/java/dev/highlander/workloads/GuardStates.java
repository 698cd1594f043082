package dev.highlander.workloads;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What the leader has last read in the Leases of guarded workloads. Thread-safe. */
final class GuardStates {
    private final Map<WorkloadKey, State> states = new ConcurrentHashMap<>();
    private final Map<WorkloadKey, Completed> completed = new ConcurrentHashMap<>();
    private final SuspectNodes suspects;

    GuardStates(SuspectNodes suspects) {
        this.suspects = suspects;
    }

    /**
     * One workload's.
     *
     * @param vacant whether a lease has no live holder
     * @param lostNodes where its leases have lately expired
     */
    record State(GuardStatus status, boolean vacant, Set<String> lostNodes) {}

    void put(WorkloadKey key, State state) {
        states.put(key, state);
    }

    void withoutPods(WorkloadKey key) {
        states.computeIfPresent(key,
                (_, old) -> new State(new GuardStatus("", old.status.epoch(), 0, "", "", 0), true, old.lostNodes));
    }

    private record Completed(String fingerprint, String pod) {}

    /** Notes the fingerprint of a process that its Lease says has completed; its pod may never say so. */
    void completed(WorkloadKey key, String fingerprint, String pod) {
        completed.put(key, new Completed(fingerprint, pod));
    }

    Optional<String> completed(WorkloadKey key) {
        return Optional.ofNullable(completed.get(key)).map(Completed::fingerprint);
    }

    /** The pod that completed the process with this fingerprint, if its Lease says so. */
    Optional<String> completedBy(WorkloadKey key, String fingerprint) {
        return Optional.ofNullable(completed.get(key)).filter(done -> done.fingerprint.equals(fingerprint))
                .map(Completed::pod).filter(pod -> !pod.isEmpty());
    }

    SuspectNodes suspects() {
        return suspects;
    }

    /** Makes a new guarded pod avoid every suspect node, and its workload's own lost nodes most: after an outage of the API server, all are suspect. */
    void avoidLostNodes(WorkloadKey key, PodSpec pod) {
        if (!GuardedPod.isGuarded(pod)) {
            return;
        }
        Set<String> own = Optional.ofNullable(states.get(key)).map(State::lostNodes).orElse(Set.of());
        GuardedPod.avoid(pod, own);
        Set<String> all = new HashSet<>(suspects.names());
        all.addAll(own);
        if (!all.equals(own)) {
            GuardedPod.avoid(pod, all);
        }
    }

    String holder(WorkloadKey key) {
        return Optional.ofNullable(states.get(key)).map(state -> state.status.holder()).orElse("");
    }

    /** A status with the guard's part. A container that waits at its gate looks like one that runs, so only a holder makes a workload active. */
    WorkloadStatus addTo(WorkloadKey key, WorkloadStatus status, WorkloadStatus previous, Instant now) {
        State state = states.get(key);
        if (state == null) {
            return status;
        }
        GuardStatus seen = state.status;
        GuardStatus failover = seen.lastFailoverTime().isEmpty() ? previous.guard() : seen;
        GuardStatus guard = new GuardStatus(seen.holder(), seen.epoch(), seen.standbys(), failover.lastFailoverTime(),
                failover.lastFailoverCause(), failover.lastFailoverGapMillis(), seen.outdatedPods(), seen.remedy());
        if (!state.vacant || !status.active() || key.kind() == WorkloadKind.CRON_JOB || status.phase() == Phase.Refused
                || status.phase() == Phase.Stopping) {
            return status.with(guard);
        }
        return new Finding(status.phase() == Phase.Running ? Phase.Pending : status.phase(), "WaitingForLease",
                "no pod of this cluster holds the lease, or its holder has stopped renewing it; the log of the container highlander-guard says why",
                false, false, false, status.lastError(), Optional.empty())
                .status(new Figures(status.podName(), status.restarts(), status.failuresInRow(), status.replicas(),
                        status.readyReplicas(), status.selector(), 0, ""),
                        status.observedGeneration(), previous, now)
                .with(guard);
    }

    void forget(WorkloadKey key) {
        states.remove(key);
        completed.remove(key);
    }

    void clear() {
        states.clear();
        completed.clear();
    }
}
