package dev.highlander.workloads.internal.kinds.cron.runs;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.internal.pipeline.apply.ApiReader;
import dev.highlander.workloads.internal.pipeline.apply.ApiWriter;
import dev.highlander.workloads.internal.pipeline.apply.RecordStore;
import dev.highlander.workloads.internal.pipeline.cache.InformerCache;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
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
 * Keeps a cron job's runs in the WorkloadRecord {@code runs.cronjob.NAME.TENANT}. That lacks the label {@code managed-by}, so no informer caches it, and
 * it is read on demand. The workload's own record owns it, so the garbage collector deletes it with the workload. Thread-safe.
 */
public record RunStore(ApiReader reader, InformerCache cache, RecordStore records) {
    /** The stored runs and those of the present Jobs, oldest first. */
    public List<RecordedRun> list(WorkloadKey key) {
        List<RecordedRun> current = current(key);
        return RunRetention.merge(records.record(key).map(owner -> runs(read(owner), owner)).orElse(List.of()),
                current);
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

    /** Changes the stored runs by compare-and-swap, unless the workload is gone. */
    void update(ApiWriter api, WorkloadKey key, UnaryOperator<List<RecordedRun>> change) {
        WorkloadRecord owner = records.record(key).orElse(null);
        if (owner == null) {
            return;
        }
        Optional<WorkloadRecord> stored = read(owner);
        WorkloadRecord next = new WorkloadRecord();
        next.setMetadata(stored.map(WorkloadRecord::getMetadata)
                .orElseGet(() -> new ObjectMetaBuilder().withNamespace(key.namespace()).withName(name(owner))
                        .addToLabels(Marks.TENANT, new MarkedObject(owner).label(Marks.TENANT)).build()));
        next.setSpec(RunHistory.EMPTY.withRuns(RunRetention.trim(change.apply(runs(stored, owner)))));
        next.getMetadata().setOwnerReferences(List.of(ObjectName.referenceTo(owner)));
        WorkloadRecord written = stored.isPresent() ? api.replace(next, next) : api.create(next);
        if (written.getSpec().runs().size() < next.getSpec().runs().size()) {
            throw new KubernetesClientException(
                    "the CRD of WorkloadRecords is too old to hold runs; run `kubectl apply --server-side --force-conflicts -f deploy/crds`");
        }
    }

    private Optional<WorkloadRecord> read(WorkloadRecord owner) {
        return reader.get(WorkloadRecord.class, owner.getMetadata().getNamespace(), name(owner));
    }

    /** A record with another owner is of a deleted workload of the same name. One without an owner comes from a backup. */
    private static List<RecordedRun> runs(Optional<WorkloadRecord> stored, WorkloadRecord owner) {
        return stored
                .filter(record -> record.getMetadata().getOwnerReferences().isEmpty()
                        || record.hasOwnerReferenceFor(owner.getMetadata().getUid()))
                .map(WorkloadRecord::getSpec).map(RunHistory::runs).orElse(List.of());
    }

    private static String name(WorkloadRecord owner) {
        return "runs." + owner.getMetadata().getName();
    }
}
