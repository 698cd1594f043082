package dev.highlander.workloads.pipeline.status;

import dev.highlander.host.ProgramLock;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.Protection;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds the guard's part to the status of a declared or injected workload. A container that waits at its gate looks like one that runs, so only a holder
 * makes a workload active and ready. Pure.
 *
 * @param previous the last status, for the times of transition
 */
public record GuardedStatus(WorkloadKind kind, List<Pod> pods, GuardReport guard, WorkloadStatus previous,
        Instant now) {
    /** The status that a workload's objects suggest, with the holder, the containers that are covered, and the guard's conditions. */
    public WorkloadStatus addTo(WorkloadStatus workload, GuardCoverage coverage) {
        WorkloadStatus status = withFailover(coverage
                .addTo(guard.isGuarded() ? withHolder(workload).with(withLastFailover()) : workload, previous, now));
        return withPause(guard.blocked().map(fault -> withCondition(status, Condition.FAILOVER_BLOCKED, fault)
                .with(withWarning(status.guard(), fault.message()))).orElse(status));
    }

    /** A status with the condition {@link Condition#PAUSED} if the workload is paused. */
    public WorkloadStatus withPause(WorkloadStatus status) {
        return guard.pause().map(pause -> withCondition(status, Condition.PAUSED,
                (pause.tenant() ? Reason.TenantPaused : Reason.WorkloadPaused).fault(describe(pause)))).orElse(status);
    }

    /** The guard's part of a status under the names of the status API. Empty lists are left out. */
    public static Map<String, Object> details(WorkloadStatus status) {
        GuardStatus guard = status.guard();
        Map<String, Object> details = new LinkedHashMap<>();
        if (!guard.equals(GuardStatus.NONE)) {
            details.putAll(leaseDetails(guard));
        }
        if (!guard.protection().isEmpty()) {
            details.put("protection", guard.protection());
            details.put("protectionMessage", guard.protectionMessage());
            details.put("witnesses", guard.witnesses());
        }
        if (!guard.outdatedPods().isEmpty()) {
            details.put("outdatedPods", guard.outdatedPods());
            details.put("remedy", guard.remedy());
        }
        Stream.of(Map.entry("guardedContainers", guard.guardedContainers()),
                Map.entry("passiveContainers", guard.passiveContainers()),
                Map.entry("unguardedContainers", guard.unguardedContainers()), Map.entry("warnings", guard.warnings()))
                .filter(list -> !list.getValue().isEmpty())
                .forEach(list -> details.put(list.getKey(), list.getValue()));
        status.condition(Condition.FAILING_OVER).ifPresent(failover -> {
            details.put("failoverPhase", failover.reason());
            details.put("failoverMessage", failover.message());
        });
        status.condition(Condition.FAILOVER_BLOCKED)
                .ifPresent(blocked -> details.put("failoverBlocked", blocked.reason()));
        status.condition(Condition.PAUSED).ifPresent(paused -> {
            details.put("paused", true);
            details.put("pauseMessage", paused.message());
        });
        return details;
    }

    /** The details that every guarded workload has. */
    public static Map<String, Object> leaseDetails(GuardStatus guard) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("holder", guard.holder());
        details.put("epoch", guard.epoch());
        details.put("standbys", guard.standbys());
        details.put("lastFailoverTime", guard.lastFailoverTime());
        details.put("lastFailoverCause", guard.lastFailoverCause());
        details.put("lastFailoverGapMillis", guard.lastFailoverGapMillis());
        if (!guard.lastFailoverOutage().isEmpty()) {
            details.put("lastFailoverOutage", guard.lastFailoverOutage());
            details.put("lastFailoverOutageMillis", guard.lastFailoverOutageMillis());
        }
        return details;
    }

    /** A workload that is not meant to run needs no successor. */
    private WorkloadStatus withFailover(WorkloadStatus status) {
        if (guard.failover().isEmpty()
                || (kind == WorkloadKind.CRON_JOB && pods.stream().allMatch(pod -> new PodFacts(pod).ended()))
                || List.of(Phase.Suspended, Phase.Completed, Phase.Stopping, Phase.Failed).contains(status.phase())) {
            return status;
        }
        GuardReport.Failover failover = guard.failover().get();
        return withCondition(status, Condition.FAILING_OVER, new Fault(failover.phase().name(), failover.message()));
    }

    /** A Lease shows a failover only until its next release, and its outage goes with the holder's pod. */
    private GuardStatus withLastFailover() {
        GuardStatus status = guard.status();
        GuardStatus failover = status.lastFailoverTime().isEmpty() ? previous.guard() : status;
        GuardStatus outage = failover.lastFailoverOutage().isEmpty()
                && failover.lastFailoverTime().equals(previous.guard().lastFailoverTime())
                        ? previous.guard()
                        : failover;
        return new GuardStatus(status.holder(), status.epoch(), status.standbys(), failover.lastFailoverTime(),
                failover.lastFailoverCause(), failover.lastFailoverGapMillis(), status.outdatedPods(), status.remedy(),
                status.protection(), status.protectionMessage(), status.witnesses())
                .withOutage(outage.lastFailoverOutage(), outage.lastFailoverOutageMillis());
    }

    private WorkloadStatus withHolder(WorkloadStatus workload) {
        Phase phase = workload.phase();
        if (kind == WorkloadKind.CRON_JOB || phase == Phase.Refused || phase == Phase.Stopping
                || workload.condition(Condition.STALLED)
                        .filter(stalled -> stalled.reason().equals(Reason.GuardStuck.name())).isPresent()) {
            return workload;
        }
        if (!guard.vacant()) {
            return workload.active() && !holderRuns() ? withStoppedHolder(workload) : workload;
        }
        if (!workload.active() && !waitsInInitContainer(phase)) {
            return workload;
        }
        Optional<Fault> cause = guard.fault().or(guard::blocked);
        if (cause.isPresent()) {
            return waiting(workload, cause.get(), cause.get().message());
        }
        return waiting(workload, Reason.WaitingForLease.fault(explainVacancy()), workload.lastError());
    }

    private String explainVacancy() {
        if (guard.status().protection().equals(Protection.State.AwaitingWitnesses.name())) {
            return guard.status().protectionMessage();
        }
        if (pods.stream().anyMatch(pod -> ProgramLock.isNeededBy(pod.getSpec()))) {
            return "no copy has its lock, or the server of that copy has stopped renewing its lease";
        }
        return "no pod of this cluster holds the lease, or its holder has stopped renewing it; the log of the container "
                + GuardedPod.AGENT + " says why";
    }

    /** The lease is kept while a pod initialises or backs off, and a standby's main container looks like one that runs. */
    private boolean holderRuns() {
        List<String> names = List.of(guard.status().holder().split(",", -1));
        List<Pod> holding = pods.stream().filter(pod -> names.contains(pod.getMetadata().getName())).toList();
        return holding.isEmpty() || holding.stream().anyMatch(pod -> new PodFacts(pod).running());
    }

    private WorkloadStatus withStoppedHolder(WorkloadStatus workload) {
        return waiting(workload, workload.condition(Condition.READY).filter(_ -> !workload.healthy())
                .map(ready -> new Fault(ready.reason(), ready.message()))
                .orElseGet(() -> Reason.Starting.fault("the holder's program has not started yet")),
                workload.lastError());
    }

    private boolean waitsInInitContainer(Phase phase) {
        return (phase == Phase.Pending || phase == Phase.Stalled)
                && pods.stream()
                        .anyMatch(pod -> new PodFacts(pod).phase().equals("Pending") && GuardedPod.isAtGate(pod));
    }

    private WorkloadStatus waiting(WorkloadStatus workload, Fault fault, String error) {
        return new Finding(workload.phase() == Phase.Running ? Phase.Pending : workload.phase(), fault.reason(),
                fault.message(),
                false, false, false, error, Optional.empty())
                .status(new Figures(workload.podName(), workload.restarts(), workload.failuresInRow(),
                        workload.replicas(),
                        workload.readyReplicas(), workload.selector(), 0, ""), workload.observedGeneration(), previous,
                        now);
    }

    private WorkloadStatus withCondition(WorkloadStatus status, String type, Fault fault) {
        return status
                .withCondition(Condition.of(type, true, fault.reason(), fault.message(), status.observedGeneration(),
                        previous.conditions(), now.truncatedTo(ChronoUnit.SECONDS).toString()));
    }

    private static GuardStatus withWarning(GuardStatus status, String warning) {
        return status.withContainers(status.guardedContainers(), status.passiveContainers(),
                status.unguardedContainers(),
                Stream.concat(status.warnings().stream(), Stream.of(warning)).toList());
    }

    private static String describe(Pause pause) {
        return (pause.tenant() ? "the tenant" : "the workload") + " is paused"
                + (pause.since().isEmpty() ? "" : " since " + pause.since()) + ", so nothing is moved or replaced"
                + (pause.reason().isEmpty() ? "" : ": " + pause.reason());
    }
}
