package dev.highlander.workloads.cron;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Removal;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the history of the jobs that have left the config file. The mark on a job's record tells it from that of a
 * deleted custom resource, which goes at once. Thread-safe.
 */
public final class RemovedJobs {
    private static final String REMOVED_AT = "highlander.plexobject.io/removed-at";
    private static final String HOST_PROGRAM = "highlander.plexobject.io/removed-host-program";
    /** A controller may lead before it is told the retention. */
    private static final Duration AFTER_START = Duration.ofMinutes(1);
    private static final Duration EXPIRY_POLL = Duration.ofHours(1);

    private final InformerCache cache;
    private final DesiredStates desired;
    private final RecordStore records;
    private final Instant startedAt;
    private volatile Duration retention = Duration.ofDays(30);

    public RemovedJobs(InformerCache cache, DesiredStates desired, RecordStore records, InstantSource clock) {
        this.cache = cache;
        this.desired = desired;
        this.records = records;
        this.startedAt = clock.instant();
    }

    public void keepFor(Duration duration) {
        retention = duration;
    }

    /** The removed jobs that still have their CronJob or their history, sorted. */
    public List<WorkloadKey> keys() {
        return Stream.concat(withCronJob(), cache.recorded()).filter(this::contains).distinct().sorted().toList();
    }

    /** Those whose runs may not have ended, sorted. */
    public List<WorkloadKey> finishing() {
        return withCronJob().filter(key -> isUndeclared(key) && hasCronJob(key)).sorted().toList();
    }

    public boolean contains(WorkloadKey key) {
        return isUndeclared(key) && (hasCronJob(key) || !annotation(key, REMOVED_AT).isEmpty());
    }

    public boolean isHostProgram(WorkloadKey key) {
        return contains(key) && (cache.isHostProgram(key) || annotation(key, HOST_PROGRAM).equals("true"));
    }

    /** Marks the record of a removed job, and deletes it in the end. Returns the plan, which comes back for that. */
    public Plan keep(ApiWriter api, Snapshot snapshot, Plan plan) {
        WorkloadKey key = snapshot.key();
        Optional<WorkloadRecord> record = records.record(key);
        if (record.isEmpty()) {
            return plan;
        }
        if (annotation(key, REMOVED_AT).isEmpty()) {
            records.annotate(api, key, Map.of(REMOVED_AT, snapshot.now().toString(), HOST_PROGRAM,
                    Boolean.toString(cache.isHostProgram(key))));
            return plan.requeue(Plan.SOON);
        }
        if (!plan.gone()) {
            return plan;
        }
        RunHistory history = record.get().getSpec();
        Instant expiry = Collections.max(List.of(Timestamps.orEpoch(annotation(key, REMOVED_AT)).plus(retention),
                Timestamps.orEpoch(history.lastRun().time()).plus(retention), startedAt.plus(AFTER_START)));
        if (snapshot.now().isAfter(expiry)) {
            records.delete(api, key);
            return plan;
        }
        // The job that takes the history over owes none of the times of its absence.
        records.discardImport(key);
        records.save(api, key, record, history.with(RunHistory.Schedule.EMPTY).with(Backlog.EMPTY));
        records.fence(api, key);
        return plan.requeue(EXPIRY_POLL);
    }

    /** Removes the mark once a declared job has a CronJob again. */
    public void takeOver(ApiWriter api, Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        if (annotation(key, REMOVED_AT).isEmpty() || snapshot.rendering().isEmpty()
                || snapshot.main().filter(cron -> !cron.isMarkedForDeletion()).isEmpty()) {
            return;
        }
        records.annotate(api, key, Map.of(REMOVED_AT, "", HOST_PROGRAM, ""));
    }

    private Stream<WorkloadKey> withCronJob() {
        return cache.cronJobs().filter(cache::hasOwnTenantLabel)
                .flatMap(cron -> new MarkedObject(cron).workload().stream());
    }

    private boolean isUndeclared(WorkloadKey key) {
        return key.kind() == WorkloadKind.CRON_JOB && desired.removed(key) && desired.resource(key).isEmpty();
    }

    private boolean hasCronJob(WorkloadKey key) {
        return cache.mainObjectsOf(key).anyMatch(
                cron -> cache.hasOwnTenantLabel(cron) && new MarkedObject(cron).fromFile()
                        && !Removal.isOrphaned(cron));
    }

    private String annotation(WorkloadKey key, String name) {
        if (key.kind() != WorkloadKind.CRON_JOB) {
            return "";
        }
        Optional<WorkloadRecord> record = records.record(key);
        return record.isPresent() ? new MarkedObject(record.get()).annotation(name) : "";
    }
}
