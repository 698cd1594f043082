package dev.highlander.workloads.cron.history;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Keeps a cron job's runs in two WorkloadRecords. Each run is written to the small {@code runs.cronjob.NAME.TENANT}, and moves from there to
 * {@code runs-archive.cronjob.NAME.TENANT} in a batch, so that most runs do not rewrite the whole history. Version 0.6.0 kept all runs in the first.
 *
 * <p>Both lack the label {@code managed-by}, so no informer caches them, and they are read on demand. The workload's own record owns them, so the
 * garbage collector deletes them with the workload. Thread-safe.
 */
public record RunStore(ApiReader reader, InformerCache cache, RecordStore records) {
    private static final String RECENT = "runs.";
    private static final String ARCHIVE = "runs-archive.";
    private static final int BATCH = 10;

    /** The stored runs and those of the present Jobs, oldest first. */
    public List<RecordedRun> list(WorkloadKey key) {
        List<RecordedRun> current = current(key);
        WorkloadRecord owner = records.record(key).orElse(null);
        if (owner == null) {
            return current;
        }
        // In the order in which a run moves, so that none is missed.
        List<RecordedRun> recent = runs(read(RECENT, owner), owner);
        List<RecordedRun> archived = runs(read(ARCHIVE, owner), owner);
        return RunRetention.merge(RunRetention.retain(RunRetention.merge(archived, recent)), current);
    }

    /** The runs of the present Jobs, from memory and without output, oldest first. */
    public List<RecordedRun> current(WorkloadKey key) {
        return RunRetention.merge(List.of(),
                lastOfEachRun(cache.jobsOf(key)).stream().map(job -> new Run(job).recorded()).toList());
    }

    /** Whether the leader has yet to store something that a present Job shows. */
    public boolean isBehind(WorkloadKey key) {
        return lastOfEachRun(cache.jobsOf(key)).stream().anyMatch(RunRecorder::isUnrecorded);
    }

    /** Leaves out the Jobs that another one repeats. */
    static List<Job> lastOfEachRun(Collection<Job> jobs) {
        Set<String> repeated = jobs.stream().map(job -> new MarkedObject(job).annotation(Run.RETRY_OF))
                .collect(Collectors.toSet());
        return jobs.stream().filter(job -> !repeated.contains(job.getMetadata().getUid())).toList();
    }

    /** Changes the recent runs by compare-and-swap, unless the workload is gone. Returns whether there are enough to {@link #archive}. */
    boolean update(ApiWriter api, WorkloadKey key, UnaryOperator<List<RecordedRun>> change) {
        WorkloadRecord owner = records.record(key).orElse(null);
        if (owner == null) {
            return false;
        }
        Optional<WorkloadRecord> recent = read(RECENT, owner);
        List<RecordedRun> runs = change.apply(runs(recent, owner));
        write(api, key, RECENT, owner, recent, runs);
        return toArchive(runs).size() >= BATCH;
    }

    /** Copies recent runs to the archive, and then removes them. After a failure in between, readers merge the two copies. */
    void archive(ApiWriter api, WorkloadKey key) {
        WorkloadRecord owner = records.record(key).orElse(null);
        if (owner == null) {
            return;
        }
        Optional<WorkloadRecord> recent = read(RECENT, owner);
        Optional<WorkloadRecord> archive = read(ARCHIVE, owner);
        List<RecordedRun> runs = runs(recent, owner);
        List<RecordedRun> moved = toArchive(runs);
        write(api, key, ARCHIVE, owner, archive, RunRetention.merge(runs(archive, owner), moved));
        write(api, key, RECENT, owner, recent, runs.stream().filter(run -> !moved.contains(run)).toList());
    }

    /** Active runs stay, and so does the newest, whose cause a late event may still correct. */
    private static List<RecordedRun> toArchive(List<RecordedRun> recent) {
        return recent.stream().limit(Math.max(0, recent.size() - 1)).filter(run -> run.result().hasEnded()).toList();
    }

    private void write(ApiWriter api, WorkloadKey key, String prefix, WorkloadRecord owner,
            Optional<WorkloadRecord> stored,
            List<RecordedRun> runs) {
        WorkloadRecord next = new WorkloadRecord();
        next.setMetadata(stored.map(WorkloadRecord::getMetadata)
                .orElseGet(() -> new ObjectMetaBuilder().withNamespace(owner.getMetadata().getNamespace())
                        .withName(prefix + owner.getMetadata().getName())
                        .addToLabels(Marks.TENANT, new MarkedObject(owner).label(Marks.TENANT)).build()));
        next.setSpec(RunHistory.EMPTY.withRuns(RunRetention.trim(runs)));
        next.getMetadata().setOwnerReferences(List.of(ObjectName.referenceTo(owner)));
        WorkloadRecord written = stored.isPresent()
                ? api.replace(next, next, cache.isHostProgram(key))
                : api.create(next);
        if (written.getSpec().runs().size() < next.getSpec().runs().size()) {
            throw new KubernetesClientException(
                    "the CRD of WorkloadRecords is too old to hold runs; run `kubectl apply --server-side --force-conflicts -f deploy/crds`");
        }
    }

    private Optional<WorkloadRecord> read(String prefix, WorkloadRecord owner) {
        return reader.get(WorkloadRecord.class, owner.getMetadata().getNamespace(),
                prefix + owner.getMetadata().getName());
    }

    /** A record with another owner is of a deleted workload of the same name. One without an owner comes from a backup. */
    private static List<RecordedRun> runs(Optional<WorkloadRecord> stored, WorkloadRecord owner) {
        return stored
                .filter(record -> record.getMetadata().getOwnerReferences().isEmpty()
                        || record.hasOwnerReferenceFor(owner.getMetadata().getUid()))
                .map(WorkloadRecord::getSpec).map(RunHistory::runs).orElse(List.of());
    }
}
