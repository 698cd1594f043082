package dev.highlander.workloads.internal;

import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.internal.apply.ApiErrors;
import dev.highlander.workloads.internal.apply.ExitRecorder;
import dev.highlander.workloads.internal.apply.PlanExecutor;
import dev.highlander.workloads.internal.guard.GuardFaults;
import dev.highlander.workloads.internal.guard.GuardProvisioner;
import dev.highlander.workloads.internal.guard.GuardSupervisor;
import dev.highlander.workloads.internal.guard.ImageConfigs;
import dev.highlander.workloads.internal.guard.ReplacementCheck;
import dev.highlander.workloads.internal.guard.SidecarImages;
import dev.highlander.workloads.internal.guard.VolumeDetacher;
import dev.highlander.workloads.internal.plan.KindStrategy;
import dev.highlander.workloads.internal.plan.Plan;
import dev.highlander.workloads.internal.plan.Planner;
import dev.highlander.workloads.internal.plan.Removal;
import dev.highlander.workloads.internal.snapshot.ConfigMapDigests;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.internal.status.StatusWriter;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.Fault;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles one workload of any kind.
 *
 * <ol>
 * <li>Take a snapshot, and plan.
 * <li>Claim the custom resource, save the record and provision the guard, so that none of them lags behind the pods.
 * <li>Apply the plan. If it changed nothing, let the kind supervise its pods.
 * <li>Write the status, also if a step has failed.
 * </ol>
 */
final class WorkloadReconciler {
    private static final Logger log = LoggerFactory.getLogger(WorkloadReconciler.class);

    private final LeaderContext leader;
    private final ControllerContext context;
    private final Restores restores;
    private final ConfigMapDigests configMaps;
    private final GuardProvisioner provisioner;
    private final GuardSupervisor guards;
    private final GuardFaults guardFaults;
    private final VolumeDetacher volumes;
    private final ImageConfigs images;
    private final SidecarImages sidecarImages;
    private final PlanExecutor executor;
    private final StatusWriter status;

    WorkloadReconciler(LeaderContext leader, GuardSupervisor guards) {
        this.leader = leader;
        this.context = leader.controller();
        this.restores = new Restores(leader);
        this.configMaps = new ConfigMapDigests(leader);
        this.provisioner = new GuardProvisioner(leader);
        this.guards = guards;
        this.guardFaults = new GuardFaults(leader);
        this.volumes = new VolumeDetacher(leader);
        this.images = new ImageConfigs(leader);
        this.sidecarImages = new SidecarImages(leader);
        this.executor = new PlanExecutor(leader);
        this.status = new StatusWriter(leader);
    }

    /** Returns when to reconcile again. After an exception the caller retries, or calls {@link #reportError}. */
    Optional<Duration> reconcile(WorkloadKey key) {
        long edit = context.predecessors.edit();
        KindStrategy strategy = ControllerContext.strategy(key);
        Snapshot snapshot = restores.resolveEpochs(context.snapshots.read(key, OptionalLong.of(leader.api().epoch())));
        ConfigMapDigests.Result config = configMaps.read(snapshot);
        snapshot = snapshot.withConfigDigest(config.digest());
        Plan plan = restores.awaitRecord(snapshot).orElse(Planner.plan(snapshot, strategy));
        context.predecessors.reconciled(key, snapshot.main(), edit);
        if (snapshot.main().isEmpty()) {
            context.metrics.absent(key);
        }

        if (plan.reason().equals(Plan.RESTORING)) {
            status.write(snapshot, strategy.status(snapshot, plan, Optional.empty()));
            return plan.requeueAfter();
        }

        if (Restores.isRestored(snapshot)) {
            provisioner.continueEpochs(snapshot);
        }
        snapshot = claim(snapshot, plan);
        plan = saveRecord(snapshot, plan);
        plan = sidecarImages.await(snapshot, images.await(snapshot, superviseGuard(snapshot, plan)));
        if (plan.gone()) {
            finish(snapshot);
            return plan.requeueAfter();
        }

        plan = apply(snapshot, ReplacementCheck.apply(snapshot, plan, leader.api()));
        KindStrategy.Supervision supervision = plan.changesObjects()
                ? KindStrategy.Supervision.NONE
                : supervise(snapshot, plan);
        Optional<Fault> guardFault = guardFault(snapshot);
        status.write(snapshot,
                strategy.status(snapshot, plan, supervision.fault().or(config::fault).or(() -> guardFault)));
        return plan.requeue(supervision.requeueAfter()).requeue(volumes.pollAfter(snapshot)).requeue(config.pollAfter())
                .requeue(supervision.fault().map(_ -> Plan.RESYNC)).requeueAfter();
    }

    /** Writes the status of a workload whose reconciliation has failed. A failure of that is added to the error. */
    void reportError(WorkloadKey key, RuntimeException error) {
        try {
            Snapshot snapshot = context.snapshots.readOrBare(key, OptionalLong.of(leader.api().epoch()));
            status.write(snapshot,
                    ControllerContext.strategy(key).status(snapshot, planAfter(error), Optional.empty()));
        } catch (RuntimeException e) {
            error.addSuppressed(e);
        }
    }

    private static Plan planAfter(RuntimeException error) {
        RuntimeException cause = StepException.causeOf(error);
        if (Rejections.isNamespaceTerminating(cause)) {
            return Plan.of(Phase.Stopping, "NamespaceTerminating", "its namespace is being deleted");
        }
        return error instanceof StepException step
                ? Plan.of(ApiErrors.phaseAfter(cause), step.reason, String.valueOf(step.getMessage()))
                : Plan.of(ApiErrors.phaseAfter(cause), "ReconcileError",
                        "cannot be reconciled: " + ApiErrors.message(cause));
    }

    /** Writes our epoch on the custom resource, and the finalizer unless it is refused or shadowed. */
    private Snapshot claim(Snapshot snapshot, Plan plan) {
        WorkloadResource resource = snapshot.resource().orElse(null);
        if (resource == null) {
            return snapshot;
        }
        snapshot.owner().ifPresent(leader.api()::checkEpoch);
        boolean finalizer = snapshot.shadowedBy().isEmpty()
                && (resource.hasFinalizer(Marks.FINALIZER)
                        || (snapshot.owner().isPresent() && !plan.is(Phase.Refused)));
        if (finalizer != resource.hasFinalizer(Marks.FINALIZER) || snapshot.scope().hasOlderEpoch(resource)
                || Restores.isRestored(snapshot)) {
            resource = leader.api().claim(resource, finalizer);
            context.cache.written(resource);
        }
        return snapshot.with(snapshot.shadowedBy().isEmpty()
                ? resource
                : status.writeShadowed(resource, snapshot.shadowedBy().get(), snapshot.now()));
    }

    /** What a pod shows is stored before anything is done that could remove the pod. */
    private Plan saveRecord(Snapshot snapshot, Plan plan) {
        WorkloadKey key = snapshot.key();
        if (!context.desired.removed(key)) {
            context.records.save(leader.api(), key, snapshot.record(),
                    new ExitRecorder(context.client).withLastExit(snapshot.observed().pods(), snapshot.history()));
        } else if (context.records.record(key).filter(record -> Removal.mayPrecedeItsWorkload(snapshot, record))
                .isPresent()) {
            context.records.fence(leader.api(), key);
            return plan.requeue(Plan.RESYNC);
        } else if (plan.gone()) {
            context.records.delete(leader.api(), key);
        }
        return plan;
    }

    private Plan superviseGuard(Snapshot snapshot, Plan plan) {
        try {
            provisioner.allowLabels(snapshot);
            Plan checked = plan.is(Phase.Refused) ? plan : provisioner.provision(snapshot).orElse(plan);
            return checked.gone() ? checked : checked.requeue(guards.supervise(snapshot));
        } catch (KubernetesClientException e) {
            throw new StepException("GuardUnavailable", "its guard cannot be set up or followed", e);
        }
    }

    private Optional<Fault> guardFault(Snapshot snapshot) {
        return volumes.detach(snapshot).or(() -> guardFaults.find(snapshot));
    }

    /** Returns the plan to report. */
    private Plan apply(Snapshot snapshot, Plan plan) {
        try {
            return executor.apply(snapshot, plan).requeue(plan.requeueAfter());
        } catch (KubernetesClientException e) {
            boolean process = snapshot.key().kind() == WorkloadKind.PROCESS;
            StepException failure = process && snapshot.main().isEmpty()
                    ? new StepException("CreateFailed", "the pod cannot be made", e)
                    : new StepException("WriteFailed", "cannot be written", e);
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

    private KindStrategy.Supervision supervise(Snapshot snapshot, Plan plan) {
        Optional<HasMetadata> main = snapshot.main().filter(object -> !object.isMarkedForDeletion());
        if (plan.reason().equals(Plan.SUPERSEDED) || main.filter(snapshot.scope()::hasNewerEpoch).isPresent()) {
            return KindStrategy.Supervision.NONE;
        }
        try {
            guards.openGates(snapshot);
            return main.map(object -> ControllerContext.strategy(snapshot.key()).supervise(snapshot, object, leader))
                    .orElse(KindStrategy.Supervision.NONE);
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isPermanent(e)) {
                throw e;
            }
            return new KindStrategy.Supervision(Optional.of(new Fault("WriteFailed", ApiErrors.message(e))),
                    Optional.empty());
        }
    }

    /** Nothing of the workload is left. A custom resource that stays gets its last status. */
    private void finish(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        WorkloadResource resource = snapshot.resource().orElse(null);
        if (resource != null && !resource.isMarkedForDeletion()) {
            status.writeInactive(snapshot, Phase.Pending, "InactiveCluster",
                    "the workloads of this tenant run in another cluster");
        } else if (resource != null && resource.hasFinalizer(Marks.FINALIZER)) {
            WorkloadResource released = leader.api().claim(resource, false);
            log.info("workload removed workload=\"{}\"", key);
            if (resource.getFinalizers().size() > 1) {
                status.writeInactive(snapshot.with(released), Phase.Stopping, "Gone", "another finalizer holds it");
            }
        }
        guards.forget(key);
        context.predecessors.gone(key);
        context.memory.forget(key);
        leader.memory().forget(key);
    }

    /** An API error, with the step in which it happened for the status. */
    static final class StepException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final String reason;
        private final KubernetesClientException error;

        StepException(String reason, String step, KubernetesClientException error) {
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
