package dev.highlander.workloads.pipeline.apply;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.Completion;
import dev.highlander.resources.custom.RunHistory.Schedule;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.base.runs.FailureCount;
import dev.highlander.workloads.base.runs.FirstSchedule;
import dev.highlander.workloads.base.runs.PodEvents;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.cache.PendingWrites;
import dev.highlander.workloads.pipeline.desired.ProcessWork;
import dev.highlander.workloads.pipeline.desired.Rendering;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps each workload's {@link RunHistory} in a {@link WorkloadRecord} beside it, written by compare-and-swap under the leader's epoch. A workload with
 * nothing to remember has no record. Thread-safe.
 */
public final class RecordStore {
    private static final String LAST_MISSED = "highlander.plexobject.io/last-missed";
    /** Why a backlog cannot be stored. */
    public static final String OUTDATED_CRD = "the CRD of WorkloadRecords is of an earlier version, which cannot hold past times to run;"
            + " run `kubectl apply --server-side --force-conflicts -f deploy/crds`";

    private static final Logger log = LoggerFactory.getLogger(RecordStore.class);
    private static final String COMPLETED = "completed ";
    private static final String OPEN = "open ";

    private final InformerCache cache;
    private final String tenant;
    private final String tenantSuffix;
    /** Not the controller's memory, because a record outlives an evacuation. */
    private final WorkloadMemory pendingMemory = new WorkloadMemory();
    private final PendingWrites pending;
    private final Runnable changed;
    /** What another cluster has recorded, in the form of {@link #export}. */
    private final Map<String, String> imported = new ConcurrentHashMap<>();

    public RecordStore(InformerCache cache, String tenant, Runnable changed) {
        this.changed = changed;
        this.cache = cache;
        this.tenant = tenant;
        this.tenantSuffix = "." + KubernetesFence.suffix(tenant);
        this.pending = new PendingWrites(cache, pendingMemory);
    }

    /** Installs the CRD of records in a cluster that was set up with the CRDs of the four workload kinds only. */
    public static void installDefinition(KubernetesClient client) {
        String name = HasMetadata.getFullResourceName(WorkloadRecord.class);
        try {
            String path = "/apis/" + HasMetadata.getApiVersion(WorkloadRecord.class) + "/workloadrecords?limit=1";
            if (client.raw(path) != null) {
                return;
            }
            for (HasMetadata definition : CustomResources.definitions(CustomResources.GROUP)) {
                if (definition.getMetadata().getName().equals(name)) {
                    client.resource(definition).create();
                }
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() != 409 && !Thread.currentThread().isInterrupted()) {
                log.warn("CRD {} cannot be read or installed; apply the CRDs and roles of this version error=\"{}\"",
                        name, ApiErrors.message(e));
            }
        }
    }

    public RunHistory history(WorkloadKey key) {
        return historyOf(record(key));
    }

    private static RunHistory historyOf(Optional<WorkloadRecord> record) {
        return record.map(WorkloadRecord::getSpec).orElse(RunHistory.EMPTY);
    }

    /** A record's history, updated by what the workload's objects, its guard's Lease and other clusters show. */
    public RunHistory observe(Scope scope, Optional<WorkloadRecord> record, Optional<Rendering> rendering,
            Optional<ProcessWork> work,
            List<HasMetadata> objects, GuardReport guard,
            Function<CronJobSpec, Optional<FirstSchedule>> firstSchedule, Instant now) {
        WorkloadKey key = scope.key();
        RunHistory stored = historyOf(record);
        if (key.kind() == WorkloadKind.PROCESS) {
            RunHistory.Failures failures = stored.failures();
            if (rendering.isPresent()) {
                List<Pod> pods = selectOwnPods(scope, objects);
                failures = FailureCount.update(failures, pods, rendering.get().fingerprint(), now);
            }
            Optional<String> desired = rendering.map(Rendering::fingerprint);
            Completion completion = updateCompletion(scope, stored.completion(), desired, work, objects, guard, now);
            return stored.with(failures).with(completion);
        }
        for (HasMetadata object : objects) {
            if (object instanceof CronJob cron && scope.owns(cron)) {
                return cronHistory(key, record, cron);
            }
        }
        if (!stored.schedule().cursor().isEmpty() || imported.containsKey(key.toString()) || rendering.isEmpty()
                || !(rendering.get().spec() instanceof CronJobSpec spec)) {
            return stored;
        }
        // Recorded before the CronJob exists, so that the times between the workload's creation and the CronJob's are due.
        Optional<FirstSchedule> first = firstSchedule.apply(spec);
        return first.isPresent() ? stored.with(first.get().schedule()) : stored;
    }

    private static List<Pod> selectOwnPods(Scope scope, List<HasMetadata> objects) {
        return objects.stream().filter(scope::owns).map(Pod.class::cast).toList();
    }

    private Completion updateCompletion(Scope scope, Completion stored, Optional<String> desired,
            Optional<ProcessWork> work, List<HasMetadata> pods, GuardReport guard, Instant now) {
        // Specs differ between clusters, so a completion elsewhere counts for the spec that is desired here on arrival.
        Optional<String> elsewhere = findNewerImport(scope.key(), stored.time());
        if (elsewhere.isPresent() && pods.isEmpty() && desired.isPresent()) {
            cache.exits().forget(scope.key());
            String time = timeOf(elsewhere.get()).toString();
            return elsewhere.get().startsWith(COMPLETED)
                    ? new Completion(desired.get(), time, work.orElseThrow().digest())
                    : new Completion("", time);
        }
        List<Pod> ownPods = selectOwnPods(scope, pods);
        List<String> candidates = new ArrayList<>();
        findCompletedFingerprint(scope.key(), ownPods, guard).ifPresent(candidates::add);
        if (ownPods.stream().noneMatch(RecordStore::retractsCompletion)) {
            candidates.add(stored.fingerprint());
        }
        String completed = "";
        for (String fingerprint : candidates) {
            if (!fingerprint.isEmpty() && isOfDesiredWork(fingerprint, stored, desired, work, pods)) {
                completed = fingerprint;
                break;
            }
        }
        boolean unchanged = completed.equals(stored.fingerprint());
        String time = unchanged ? stored.time() : now.toString();
        if (completed.isEmpty()) {
            return new Completion("", time, "");
        }
        String knownDigest = unchanged ? stored.work() : "";
        return new Completion(completed, time, work.map(ProcessWork::digest).orElse(knownDigest));
    }

    /** Asks the present pods, then the pods that the watch has shown, then the guard's Lease. */
    private Optional<String> findCompletedFingerprint(WorkloadKey key, List<Pod> pods, GuardReport guard) {
        for (Pod pod : pods) {
            PodFacts facts = new PodFacts(pod);
            if (facts.completed()) {
                return Optional.of(facts.annotation(Marks.FINGERPRINT));
            }
        }
        Optional<String> watched = cache.completedFingerprint(key);
        if (watched.isPresent()) {
            return watched;
        }
        return guard.completion().map(GuardReport.Completion::fingerprint);
    }

    /** The event of an eviction or a failed probe may arrive after the pod's exit has been recorded as a completion. */
    private static boolean retractsCompletion(Pod pod) {
        PodFacts facts = new PodFacts(pod);
        return facts.exitedWithZero()
                && facts.annotation(Marks.GUARD).isEmpty()
                && Attempts.current(pod).filter(PodEvents::explains).isPresent();
    }

    /** Whether a completion with this fingerprint counts for what is desired now. */
    private static boolean isOfDesiredWork(String fingerprint, Completion stored, Optional<String> desired,
            Optional<ProcessWork> work, List<HasMetadata> pods) {
        if (desired.isEmpty() || fingerprint.equals(desired.get())) {
            return true;
        }
        ProcessWork desiredWork = work.orElseThrow();
        if (fingerprint.equals(stored.fingerprint()) && desiredWork.digest().equals(stored.work())) {
            return true;
        }
        return desiredWork.hadFingerprint(fingerprint, pods);
    }

    /** The history of a cron job, with the cursor of another cluster if that is ahead. */
    public RunHistory cronHistory(WorkloadKey key, Optional<WorkloadRecord> record, CronJob cron) {
        RunHistory history = historyOf(record);
        Optional<String> elsewhere = findNewerImport(key, Backlogs.sharedCursor(history));
        if (elsewhere.isEmpty()) {
            return history;
        }
        String[] digestAndCursor = elsewhere.get().split(" ", 2);
        String expression = cron.getSpec().getSchedule();
        // The times since the cursor are due only if the other cluster followed the same schedule.
        boolean sameSchedule = digestAndCursor[0].equals(digest(expression));
        String timeZone = requireNonNullElse(cron.getSpec().getTimeZone(), "");
        Schedule schedule = new Schedule(sameSchedule ? expression : "", timeZone, digestAndCursor[1], "");
        return Backlogs.handedOver(history).with(schedule);
    }

    /** Stores a history that was derived from {@code base}, if it differs. The write conflicts if the record has changed or appeared since. */
    public void save(ApiWriter api, WorkloadKey key, Optional<WorkloadRecord> base, RunHistory history) {
        if (!history.equals(historyOf(base))) {
            WorkloadRecord next = recordWith(key, history);
            WorkloadRecord written = base.isPresent()
                    ? api.replace(keepMissed(base.get()), next, cache.isHostProgram(key))
                    : api.create(next);
            pending.written(key, written);
            changed.run();
        }
    }

    /** The last scheduled time that a cron job has missed, even if runs have started on time since; empty if there is none. */
    public String lastMissed(WorkloadKey key) {
        Optional<WorkloadRecord> record = record(key);
        if (record.isEmpty()) {
            return "";
        }
        return new MarkedObject(keepMissed(record.get())).annotation(LAST_MISSED);
    }

    /** Copies the missed time into an annotation, because the next run can clear it before it was reported. */
    private static WorkloadRecord keepMissed(WorkloadRecord record) {
        String missed = historyOf(Optional.of(record)).schedule().missed();
        if (missed.isEmpty()) {
            return record;
        }
        WorkloadRecord copy = new WorkloadRecord();
        copy.setSpec(record.getSpec());
        copy.setMetadata(new ObjectMetaBuilder(record.getMetadata()).addToAnnotations(LAST_MISSED, missed).build());
        return copy;
    }

    /** Whether the installed CRD has the field for a history's backlog. Without it, the API server drops that silently. */
    public boolean keepsBacklog(ApiWriter api, WorkloadKey key, RunHistory history) {
        WorkloadRecord probe = blank(key.namespace(), "dry-run." + name(key), Map.of());
        probe.setSpec(history);
        return api.dryRun(probe).getSpec().backlog().equals(history.backlog());
    }

    /** A workload's record as the API server has it. */
    public Optional<WorkloadRecord> read(ApiReader reader, WorkloadKey key) {
        return reader.get(WorkloadRecord.class, key.namespace(), name(key));
    }

    /** Writes our epoch on a record that has an older one, so that a former leader's delete conflicts. */
    public void fence(ApiWriter api, WorkloadKey key) {
        WorkloadRecord old = record(key).orElse(null);
        if (old != null && new MarkedObject(old).epoch() < api.epoch()) {
            WorkloadRecord next = new WorkloadRecord();
            next.setSpec(old.getSpec());
            pending.written(key, api.replace(old, next));
        }
    }

    /** Sets annotations on a workload's record, which must exist. An empty value removes one. */
    public void annotate(ApiWriter api, WorkloadKey key, Map<String, String> annotations) {
        WorkloadRecord old = record(key).orElseThrow();
        ObjectMetaBuilder metadata = new ObjectMetaBuilder(old.getMetadata());
        annotations.forEach((name, value) -> {
            if (value.isEmpty()) {
                metadata.removeFromAnnotations(name);
            } else {
                metadata.addToAnnotations(name, value);
            }
        });
        WorkloadRecord next = new WorkloadRecord();
        next.setMetadata(metadata.build());
        next.setSpec(old.getSpec());
        pending.written(key, api.replace(next, next));
    }

    /** Sets one annotation if it differs, and creates the record for it if there is none. */
    public void remember(ApiWriter api, WorkloadKey key, String name, String value) {
        WorkloadRecord record = record(key).orElse(null);
        if (record != null && !new MarkedObject(record).annotation(name).equals(value)) {
            annotate(api, key, Map.of(name, value));
        } else if (record == null && !value.isEmpty()) {
            WorkloadRecord first = recordWith(key, RunHistory.EMPTY);
            first.getMetadata().setAnnotations(new HashMap<>(Map.of(name, value)));
            pending.written(key, api.create(first));
        }
    }

    private WorkloadRecord recordWith(WorkloadKey key, RunHistory history) {
        WorkloadRecord record = blank(key.namespace(), name(key),
                Map.of(Marks.APP, key.name(), Marks.KIND, key.kind().type()));
        record.setSpec(history);
        return record;
    }

    /** Forgets a workload that was removed, so that one of the same name starts afresh. */
    public void delete(ApiWriter api, WorkloadKey key) {
        discardImport(key);
        Optional<WorkloadRecord> record = record(key);
        if (record.isPresent()) {
            api.delete(record.get());
            pending.deleted(key, record.get());
            changed.run();
        } else if (cache.record(key.namespace(), name(key)).isEmpty()) {
            pendingMemory.forget(key);
        }
        cache.exits().forget(key);
    }

    /** The owner of the pods of the config file's processes in a namespace: {@code kubectl drain} refuses a pod without a controller. */
    public HasMetadata fileOwner(ApiWriter api, ApiReader reader, String namespace) {
        WorkloadRecord owner = blank(namespace, Marks.FILE_OWNER + tenantSuffix, Map.of());
        Optional<WorkloadRecord> cached = cache.record(namespace, owner.getMetadata().getName());
        if (cached.isPresent()) {
            return cached.get();
        }
        synchronized (this) {
            return reader.get(ObjectName.of(owner)).orElseGet(() -> api.create(owner));
        }
    }

    /** The record that owns the rights of a workload's guard, as it is to be created. */
    public WorkloadRecord guardOwner(WorkloadKey key) {
        return blank(key.namespace(), GuardSettings.name(key.kind().type(), key.name()) + tenantSuffix,
                Map.of(Marks.APP, key.name(), Marks.KIND, key.kind().type()));
    }

    /** That record from the cache. */
    public Optional<WorkloadRecord> cachedGuardOwner(WorkloadKey key) {
        return cache.record(key.namespace(), guardOwner(key).getMetadata().getName());
    }

    /** By workload, a word and a time: whether a process has completed, or a digest of a cron job's schedule and its cursor. */
    public Map<String, String> export() {
        Map<String, String> all = new TreeMap<>(imported);
        List<WorkloadKey> keys = Stream.concat(cache.recorded(), pending.keys().stream()).toList();
        for (WorkloadKey key : keys) {
            String own = toExportText(key);
            String known = all.getOrDefault(key.toString(), "");
            if (timeOf(own).isAfter(timeOf(known))) {
                all.put(key.toString(), own);
            }
        }
        return all;
    }

    private String toExportText(WorkloadKey key) {
        RunHistory history = history(key);
        if (key.kind() == WorkloadKind.CRON_JOB) {
            return digest(history.schedule().expression()) + " " + Backlogs.sharedCursor(history);
        }
        Completion completion = history.completion();
        return (completion.fingerprint().isEmpty() ? OPEN : COMPLETED) + completion.time();
    }

    /** Drops what another cluster has recorded for a workload. */
    public void discardImport(WorkloadKey key) {
        imported.remove(key.toString());
    }

    public void importFrom(Map<String, String> exported) {
        imported.clear();
        imported.putAll(exported);
    }

    private Optional<String> findNewerImport(WorkloadKey key, String recordedTime) {
        String text = imported.get(key.toString());
        if (text == null || !text.contains(" ") || !timeOf(text).isAfter(Timestamps.orEpoch(recordedTime))) {
            return Optional.empty();
        }
        return Optional.of(text);
    }

    private static Instant timeOf(String exported) {
        return Timestamps.orEpoch(exported.substring(exported.indexOf(' ') + 1));
    }

    private static String digest(String expression) {
        return Integer.toHexString(expression.hashCode());
    }

    public Optional<WorkloadRecord> record(WorkloadKey key) {
        Supplier<List<WorkloadRecord>> cached = () -> cache.record(key.namespace(), name(key)).stream().toList();
        List<WorkloadRecord> found = pending.overlay(key, WorkloadRecord.class, cached);
        return found.stream().findFirst();
    }

    private String name(WorkloadKey key) {
        return key.kind().type() + "." + key.name() + tenantSuffix;
    }

    private WorkloadRecord blank(String namespace, String name, Map<String, String> labels) {
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder()
                .withNamespace(namespace)
                .withName(name)
                .addToLabels(labels)
                .addToLabels(Marks.MANAGED_BY, Marks.MANAGER)
                .addToLabels(Marks.TENANT, tenant)
                .build());
        return record;
    }
}
