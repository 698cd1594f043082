package dev.highlander.workloads.controller;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.PodNotice;
import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.failover.FailoverController;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.host.BootStarts;
import dev.highlander.workloads.host.ServerPlacement;
import dev.highlander.workloads.pipeline.apply.KindSupervisor;
import dev.highlander.workloads.pipeline.apply.PlanExecutor;
import dev.highlander.workloads.pipeline.apply.Supervision;
import dev.highlander.workloads.pipeline.observe.ConfigMapDigests;
import dev.highlander.workloads.pipeline.observe.SnapshotReader;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.provision.GuardProvisioner;
import dev.highlander.workloads.pipeline.provision.PrePuller;
import dev.highlander.workloads.pipeline.provision.ReplacementCheck;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles one declared workload of any kind.
 *
 * <ol>
 * <li>Refresh the guard's report, take a snapshot, and plan.
 * <li>Claim the custom resource, save the record and provision the guard, so that none of them lags behind the pods.
 * <li>Pass the workload on to the {@link FailoverController}, also if a step has failed.
 * <li>Place the pods of a host program, or let it start again after a reboot.
 * <li>Apply the plan. If no object has changed, let the kind supervise its pods.
 * <li>Write the status, also if a step has failed.
 * </ol>
 */
record WorkloadReconciler(ApiWriter api, SnapshotReader snapshots, ConfigMapDigests configMaps, Restores restores,
        Bookkeeper books, GuardProvisioner provisioner, PrePuller prePuller, FailoverController failovers,
        ServerPlacement servers, BootStarts boots,
        PlanExecutor executor, Map<WorkloadKind, KindSupervisor> supervisors) {
    private static final Logger log = LoggerFactory.getLogger(WorkloadReconciler.class);

    /** Returns when to reconcile again. After an exception the caller retries, or calls {@link #reportError}. */
    Optional<Duration> reconcile(WorkloadKey key) {
        long edit = books.predecessors().edit();
        KindStrategy strategy = KindStrategies.of(key);
        GuardReport guard = guardStep(() -> failovers.refresh(key));
        Snapshot snapshot = restores.resolveEpochs(snapshots.read(key, OptionalLong.of(api.epoch())));
        ConfigMapDigests.Result config = configMaps.read(snapshot);
        snapshot = snapshot.withConfigDigest(config.digest());
        Plan plan = restores.awaitRecord(snapshot).orElse(Planner.plan(snapshot, strategy));
        if (log.isDebugEnabled()) {
            // Only the actions' types: their objects may hold secrets.
            log.debug("planned workload=\"{}\" epoch={} actions={} message=\"{}\"", key, api.epoch(),
                    plan.actions().stream().map(action -> action.getClass().getSimpleName()).toList(), plan.message());
        }
        books.observed(snapshot, edit);
        if (plan.is(Reason.Restoring)) {
            failovers.forget(key);
            books.status().write(snapshot, strategy.status(snapshot, plan, Optional.empty()));
            return plan.requeueAfter();
        }
        if (books.takeOverRestoredRecord(snapshot)) {
            return Optional.of(Plan.SOON);
        }
        if (Restores.isRestored(snapshot)) {
            if (books.missTimesBeforeRestore(snapshot, snapshot.owner().orElseThrow())) {
                return Optional.of(Plan.SOON);
            }
            provisioner.continueEpochs(snapshot);
        }
        Snapshot claimed = books.claim(snapshot, plan);
        Plan recorded = books.saveRecord(claimed, plan);
        Plan prepared = guardStep(() -> provisioner.provision(claimed, recorded));
        if (guard.isGuarded()) {
            failovers.follow(key, handoff(claimed, claimed.observed().pods()));
        }
        Optional<Duration> next = apply(claimed, boots.supervise(claimed, servers.supervise(claimed, prepared)), guard,
                config);
        // Last, because it outdates the snapshot's record.
        books.claimRecord(key);
        return next;
    }

    /** Writes the status of a workload whose reconciliation has failed. A failure of that is added to the error. */
    void reportError(WorkloadKey key, RuntimeException error) {
        try {
            Snapshot snapshot = snapshots.readOrBare(key, OptionalLong.of(api.epoch()));
            failovers.followIfNew(key, handoff(snapshot, List.of()));
            books.status().write(snapshot,
                    KindStrategies.of(key).status(snapshot, planAfter(error), Optional.empty()));
        } catch (RuntimeException e) {
            error.addSuppressed(e);
        }
    }

    private static FailoverController.Handoff handoff(Snapshot snapshot, List<Pod> prepared) {
        Map<String, Pod> byName = new HashMap<>();
        prepared.forEach(pod -> byName.put(pod.getMetadata().getName(), pod));
        return new FailoverController.Handoff(snapshot.subject(), snapshot.previous().guard(),
                new PreparedPods(byName));
    }

    /** A record, so that two hand-offs of the same pods are equal. */
    private record PreparedPods(Map<String, Pod> byName) implements Predicate<Pod> {
        @Override
        public boolean test(Pod pod) {
            return pod.equals(byName.get(pod.getMetadata().getName()));
        }
    }

    private static Plan planAfter(RuntimeException error) {
        RuntimeException cause = StepException.causeOf(error);
        if (Rejections.isNamespaceTerminating(cause)) {
            return Plan.of(Phase.Stopping, Reason.NamespaceTerminating, "its namespace is being deleted");
        }
        return error instanceof StepException step
                ? Plan.of(ApiErrors.phaseAfter(cause), step.reason, String.valueOf(step.getMessage()))
                : Plan.of(ApiErrors.phaseAfter(cause), Reason.ReconcileError,
                        "cannot be reconciled: " + ApiErrors.message(cause));
    }

    private Optional<Duration> apply(Snapshot snapshot, Plan planned, GuardReport guard,
            ConfigMapDigests.Result config) {
        if (planned.gone()) {
            books.release(snapshot);
            return planned.requeueAfter();
        }
        Plan plan = applyToObjects(snapshot, ReplacementCheck.apply(snapshot, planned, api));
        Supervision supervision = plan.changesObjects() ? Supervision.NONE : supervise(snapshot, plan);
        PrePuller.Result prePull = prePuller.reconcile(snapshot);
        WorkloadStatus status = KindStrategies.of(snapshot.key()).status(snapshot, plan,
                supervision.fault().or(config::fault).or(guard::fault).or(() -> unmountedClaim(snapshot)));
        books.status().write(snapshot, status, provisioner.warning(snapshot.key()).or(prePull::warning));
        books.saveTransition(snapshot, status);
        // An agent's rights and token are repaired without an event.
        boolean failsOver = snapshot.rendering().filter(rendering -> rendering.spec().template().failsOver())
                .isPresent();
        return (guard.isGuarded() && !failsOver ? plan.requeue(Plan.RESYNC) : plan).requeue(supervision.requeueAfter())
                .requeue(config.pollAfter())
                .requeue(prePull.requeueAfter())
                .requeue(supervision.fault().map(_ -> Plan.RESYNC)).requeueAfter();
    }

    private static Optional<Fault> unmountedClaim(Snapshot snapshot) {
        // Only the newest pod counts, because a cron job keeps those of earlier specs.
        return snapshot.observed().pods().stream()
                .max(Comparator.comparing(pod -> requireNonNullElse(pod.getMetadata().getCreationTimestamp(), "")))
                .map(PodNotice.CLAIM_NOT_MOUNTED::messageOf).filter(message -> !message.isEmpty())
                .map(Reason.ClaimNotMounted::fault);
    }

    private static <T> T guardStep(Supplier<T> step) {
        try {
            return step.get();
        } catch (KubernetesClientException e) {
            throw new StepException(Reason.GuardUnavailable, "its guard cannot be set up or followed", e);
        }
    }

    /** Returns the plan to report. */
    private Plan applyToObjects(Snapshot snapshot, Plan plan) {
        try {
            return executor.apply(snapshot, plan).requeue(plan.requeueAfter());
        } catch (KubernetesClientException e) {
            boolean process = snapshot.key().kind() == WorkloadKind.PROCESS;
            StepException failure = process && snapshot.main().isEmpty()
                    ? new StepException(Reason.CreateFailed, "the pod cannot be created", e)
                    : new StepException(Reason.WriteFailed, "cannot be written", e);
            if (process || snapshot.main().isEmpty() || ApiErrors.isConflict(e)) {
                throw failure;
            }
            // The old version goes on running, so its runs and pods still have to be admitted on time.
            if (ApiErrors.isPermanent(e)) {
                return Plan.of(Phase.Refused, failure.reason, String.valueOf(failure.getMessage()))
                        .requeue(Plan.RESYNC);
            }
            supervise(snapshot, plan);
            throw failure;
        }
    }

    private Supervision supervise(Snapshot snapshot, Plan plan) {
        Optional<HasMetadata> main = snapshot.main().filter(object -> !object.isMarkedForDeletion());
        if (plan.is(Reason.Superseded) || main.filter(snapshot.scope()::hasNewerEpoch).isPresent()) {
            return Supervision.NONE;
        }
        try {
            KindSupervisor supervisor = supervisors.get(snapshot.key().kind());
            return supervisor == null || main.isEmpty() ? Supervision.NONE : supervisor.supervise(snapshot, main.get());
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isPermanent(e)) {
                throw e;
            }
            return new Supervision(Optional.of(Reason.WriteFailed.fault(ApiErrors.message(e))),
                    Optional.empty());
        }
    }

    /** An API error, with the step in which it happened for the status. */
    static final class StepException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final Reason reason;
        private final KubernetesClientException error;

        StepException(Reason reason, String step, KubernetesClientException error) {
            super(step + ": " + ApiErrors.message(error), error);
            this.reason = reason;
            this.error = error;
        }

        /** The API error of a step; any other exception itself. */
        static RuntimeException causeOf(RuntimeException e) {
            return e instanceof StepException step ? step.error : e;
        }
    }
}
