package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.FailureCount;
import dev.highlander.workloads.base.runs.LostTimes;
import dev.highlander.workloads.base.runs.TimeRange;
import dev.highlander.workloads.cron.RemovedJobs;
import dev.highlander.workloads.pipeline.apply.ExitRecorder;
import dev.highlander.workloads.pipeline.apply.MetricsRecorder;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Predecessors;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Removal;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.status.SavedTransition;
import dev.highlander.workloads.pipeline.status.StatusWriter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a declared workload's custom resource and its record in step with the leader's epoch, its pods and its removal. */
record Bookkeeper(ApiWriter api, InformerCache cache, DesiredStates desired, RecordStore records, ExitRecorder exits,
        AttemptReporter attempts,
        StatusWriter status, Predecessors predecessors, RemovedJobs removedJobs, MetricsRecorder metrics,
        Consumer<WorkloadKey> forget) {
    private static final Logger log = LoggerFactory.getLogger(Bookkeeper.class);

    /** Takes note of a snapshot that was taken after that edit of the config file. */
    void observed(Snapshot snapshot, long edit) {
        attempts.report(snapshot.subject(), snapshot.observed().pods(), snapshot.observed().jobs());
        predecessors.reconciled(snapshot.key(), snapshot.main(), edit);
        if (snapshot.main().isEmpty()) {
            metrics.absent(snapshot.key());
        }
    }

    /**
     * Records the times up to the restore of a cron job as missed, because they may have run after the backup. Call it before the
     * {@link #claim}, after which the object no longer looks restored.
     *
     * @return whether there were such times, which makes the snapshot outdated
     */
    boolean missTimesBeforeRestore(Snapshot snapshot, HasMetadata restored) {
        Instant restoredAt = Timestamps.orEpoch(restored.getMetadata().getCreationTimestamp());
        LostTimes lost = LostTimes.of(snapshot.history(), restoredAt, snapshot.defaultZone());
        if (lost.ranges().isEmpty()) {
            return false;
        }
        WorkloadKey key = snapshot.key();
        records.save(api, key, snapshot.record(), lost.history());
        for (TimeRange range : lost.ranges()) {
            log.warn(
                    "scheduled times before a restore count as missed workload=\"{}\" remedy=\"if they have not run: {}\"",
                    key, range.backfillCommand(key.namespace() + "/" + key.name()));
        }
        return true;
    }

    /**
     * Takes over a cron job's record if it is a restored copy, which is all that tells of the restore of a file's job.
     *
     * @return whether it was one, which makes the snapshot outdated
     */
    boolean takeOverRestoredRecord(Snapshot snapshot) {
        WorkloadRecord record = snapshot.record().orElse(null);
        if (record == null || desired.removed(snapshot.key()) || claimedUid(record).isEmpty()
                || claimedUid(record).equals(record.getMetadata().getUid())) {
            return false;
        }
        boolean _ = missTimesBeforeRestore(snapshot, record);
        records.annotate(api, snapshot.key(), Map.of(Marks.CLAIMED_UID, record.getMetadata().getUid()));
        return true;
    }

    /** Writes the uid of a cron job's new record into it. A restored copy gets another uid. */
    void claimRecord(WorkloadKey key) {
        WorkloadRecord record = records.record(key).orElse(null);
        if (key.kind() == WorkloadKind.CRON_JOB && record != null && !desired.removed(key)
                && claimedUid(record).isEmpty()) {
            records.annotate(api, key, Map.of(Marks.CLAIMED_UID, record.getMetadata().getUid()));
        }
    }

    /** See {@link SavedTransition}. */
    void saveTransition(Snapshot snapshot, WorkloadStatus status) {
        WorkloadKey key = snapshot.key();
        if (snapshot.resource().isEmpty() && !desired.removed(key)) {
            records.remember(api, key, SavedTransition.ANNOTATION, SavedTransition.format(key.kind(), status));
        }
    }

    private static String claimedUid(WorkloadRecord record) {
        return new MarkedObject(record).annotation(Marks.CLAIMED_UID);
    }

    /** Writes our epoch on the custom resource, and the finalizer unless it is refused or shadowed. */
    Snapshot claim(Snapshot snapshot, Plan plan) {
        WorkloadResource resource = snapshot.resource().orElse(null);
        if (resource == null) {
            return snapshot;
        }
        snapshot.owner().ifPresent(api::checkEpoch);
        boolean finalizer = snapshot.shadowedBy().isEmpty()
                && (resource.hasFinalizer(Marks.FINALIZER)
                        || (snapshot.owner().isPresent() && !plan.is(Phase.Refused)));
        if (finalizer != resource.hasFinalizer(Marks.FINALIZER) || snapshot.scope().hasOlderEpoch(resource)
                || Restores.isRestored(snapshot)) {
            resource = api.claim(resource, finalizer);
            cache.written(resource);
        }
        return snapshot.with(snapshot.shadowedBy().isEmpty()
                ? resource
                : status.writeShadowed(resource, snapshot.shadowedBy().get(), snapshot.now()));
    }

    /** What a pod shows is stored before anything is done that could remove the pod. */
    Plan saveRecord(Snapshot snapshot, Plan plan) {
        WorkloadKey key = snapshot.key();
        if (!desired.removed(key)) {
            RunHistory history = exits.withLastExit(snapshot.observed().pods(), snapshot.history());
            records.save(api, key, snapshot.record(),
                    startsAfresh(plan) ? history.with(FailureCount.reset(history.failures())) : history);
            removedJobs.takeOver(api, snapshot);
        } else if (removedJobs.contains(key) && snapshot.rendering().isEmpty()) {
            return removedJobs.keep(api, snapshot, plan);
        } else if (records.record(key).filter(record -> Removal.mayPrecedeItsWorkload(snapshot, record))
                .isPresent()) {
            records.fence(api, key);
            return plan.requeue(Plan.RESYNC);
        } else if (plan.gone()) {
            records.delete(api, key);
        }
        return plan;
    }

    /** Nothing of the workload is left. A custom resource that stays gets its last status. */
    void release(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        WorkloadResource resource = snapshot.resource().orElse(null);
        if (resource != null && !resource.isMarkedForDeletion()) {
            status.writeInactive(snapshot, Phase.Pending, Reason.InactiveCluster,
                    "the workloads of this tenant run in another cluster");
        } else if (resource != null && resource.hasFinalizer(Marks.FINALIZER)) {
            WorkloadResource released = api.claim(resource, false);
            log.info("workload removed workload=\"{}\"", key);
            if (resource.getFinalizers().size() > 1) {
                status.writeInactive(snapshot.with(released), Phase.Stopping, Reason.Gone,
                        "another finalizer holds it");
            }
        }
        predecessors.gone(key);
        forget.accept(key);
    }

    /** Earlier failures do not count after a suspension or a changed ConfigMap. A changed spec has a count of its own. */
    private static boolean startsAfresh(Plan plan) {
        return plan.is(Phase.Suspended) || plan.is(Reason.Suspending) || plan.is(Reason.ConfigChanged);
    }
}
