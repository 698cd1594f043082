package dev.highlander.workloads;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.Completion;
import dev.highlander.resources.custom.RunHistory.Schedule;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.guard.GuardSettings;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps each workload's {@link RunHistory} in a {@link WorkloadRecord} beside it, written by compare-and-swap under the leader's epoch. A workload with
 * nothing to remember has no record. Thread-safe.
 */
final class Records {
    private static final Logger log = LoggerFactory.getLogger(Records.class);
    private static final String COMPLETED = "completed ";
    private static final String OPEN = "open ";

    private final WorkloadView view;
    private final String tenant;
    private final String tenantSuffix;
    private final PendingWrites pending;
    private final Runnable changed;
    /** What another cluster has recorded, in the form of {@link #export}. */
    private final Map<String, String> imported = new ConcurrentHashMap<>();

    Records(WorkloadView view, String tenant, Runnable changed) {
        this.changed = changed;
        this.view = view;
        this.tenant = tenant;
        this.tenantSuffix = "." + KubernetesFence.suffix(tenant);
        this.pending = new PendingWrites(view);
    }

    /** Installs the CRD of records in a cluster that was set up with the CRDs of the four workload kinds only. */
    static void installDefinition(KubernetesClient client) {
        String name = HasMetadata.getFullResourceName(WorkloadRecord.class);
        try {
            if (client.raw(
                    "/apis/" + HasMetadata.getApiVersion(WorkloadRecord.class) + "/workloadrecords?limit=1") == null) {
                CustomResources.definitions(CustomResources.GROUP).stream()
                        .filter(definition -> definition.getMetadata().getName().equals(name))
                        .forEach(definition -> client.resource(definition).create());
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() != 409 && !Thread.currentThread().isInterrupted()) {
                log.warn("CRD {} cannot be read or installed; apply the CRDs and roles of this version error=\"{}\"",
                        name, WorkloadReconciler.words(e));
            }
        }
    }

    RunHistory history(WorkloadKey key) {
        return record(key).map(WorkloadRecord::getSpec).orElse(RunHistory.EMPTY);
    }

    /**
     * The completion of a process, by its record, its pods and other clusters.
     *
     * @param fingerprint of the spec that is wanted; empty if none is known
     * @param byLease the fingerprint that its guard's Lease says has completed
     */
    Completion completion(WorkloadKey key, Optional<String> fingerprint, Optional<Pod> pod, Optional<String> byLease,
            Instant now) {
        Optional<String> seen = pod.map(PodFacts::new)
                .filter(facts -> facts.completed() && facts.belongsTo(tenant, key.name()))
                .map(facts -> facts.annotation(Marks.FINGERPRINT)).or(() -> view.exits().completedFingerprint(key))
                .or(() -> byLease);
        Completion recorded = history(key).completion();
        // Specs differ between clusters, so a completion elsewhere counts for the spec that is wanted here on arrival.
        Optional<String> elsewhere = newerImport(key, recorded.time())
                .filter(_ -> pod.isEmpty() && fingerprint.isPresent());
        if (elsewhere.isPresent()) {
            view.exits().forget(key);
            return new Completion(elsewhere.get().startsWith(COMPLETED) ? fingerprint.orElseThrow() : "",
                    timeOf(elsewhere.get()).toString());
        }
        String completed = Stream.concat(seen.stream(), Stream.of(recorded.fingerprint()))
                .filter(known -> fingerprint.map(known::equals).orElse(true)).findFirst().orElse("");
        return completed.equals(recorded.fingerprint()) ? recorded : new Completion(completed, now.toString());
    }

    /** The history of a cron job, with the cursor of another cluster if that is ahead. */
    RunHistory cronHistory(WorkloadKey key, CronJob cron) {
        RunHistory history = history(key);
        return newerImport(key, history.schedule().cursor()).map(text -> text.split(" ", 2))
                .map(parts -> history.with(new Schedule(
                        // The times since the cursor are due only if the other cluster followed the same schedule.
                        parts[0].equals(digest(cron.getSpec().getSchedule())) ? cron.getSpec().getSchedule() : "",
                        requireNonNullElse(cron.getSpec().getTimeZone(), ""), parts[1], "")))
                .orElse(history);
    }

    /** Stores a history, unless it is the stored one. */
    void save(Applier applier, WorkloadKey key, RunHistory history) {
        if (!history.equals(history(key))) {
            WorkloadRecord next = blank(key.namespace(), name(key),
                    Map.of(Marks.APP, key.name(), Marks.KIND, key.kind().type()));
            next.setSpec(history);
            pending.is(key, record(key).map(old -> applier.replace(old, next)).orElseGet(() -> applier.create(next)));
            changed.run();
        }
    }

    /** Forgets a workload that was removed, so that one of the same name starts afresh. */
    void delete(Applier applier, WorkloadKey key) {
        imported.remove(key.toString());
        Optional<WorkloadRecord> record = record(key);
        if (record.isPresent()) {
            applier.delete(record.get());
            pending.gone(key, record.get());
            changed.run();
        } else if (view.record(key.namespace(), name(key)).isEmpty()) {
            pending.forget(key);
        }
        view.exits().forget(key);
    }

    /** The owner of the pods of the config file's processes in a namespace: {@code kubectl drain} refuses a pod without a controller. */
    HasMetadata fileOwner(Applier applier, String namespace) {
        WorkloadRecord owner = blank(namespace, Marks.FILE_OWNER + tenantSuffix, Map.of());
        return view.record(namespace, owner.getMetadata().getName()).map(HasMetadata.class::cast).orElseGet(() -> {
            synchronized (this) {
                return applier.look(owner).orElseGet(() -> applier.create(owner));
            }
        });
    }

    /** The record that owns the rights of a workload's guard, as it is to be created. */
    WorkloadRecord guardOwner(WorkloadKey key) {
        return blank(key.namespace(), GuardSettings.name(key.kind().type(), key.name()) + tenantSuffix,
                Map.of(Marks.APP, key.name(), Marks.KIND, key.kind().type()));
    }

    /** By workload, a word and a time: whether a process has completed, or a digest of a cron job's schedule and its cursor. */
    Map<String, String> export() {
        Map<String, String> all = new TreeMap<>(imported);
        Stream.concat(view.recorded(), pending.keys().stream()).forEach(key -> {
            RunHistory history = history(key);
            String text = key.kind() == WorkloadKind.CRON_JOB
                    ? digest(history.schedule().expression()) + " " + history.schedule().cursor()
                    : (history.completion().fingerprint().isEmpty() ? OPEN : COMPLETED) + history.completion().time();
            if (timeOf(text).isAfter(timeOf(all.getOrDefault(key.toString(), "")))) {
                all.put(key.toString(), text);
            }
        });
        return all;
    }

    void importFrom(Map<String, String> exported) {
        imported.clear();
        imported.putAll(exported);
    }

    private Optional<String> newerImport(WorkloadKey key, String recordedTime) {
        return Optional.ofNullable(imported.get(key.toString()))
                .filter(text -> text.contains(" ") && timeOf(text).isAfter(Timestamps.orEpoch(recordedTime)));
    }

    private static Instant timeOf(String exported) {
        return Timestamps.orEpoch(exported.substring(exported.indexOf(' ') + 1));
    }

    private static String digest(String expression) {
        return Integer.toHexString(expression.hashCode());
    }

    private Optional<WorkloadRecord> record(WorkloadKey key) {
        return pending
                .newest(key, WorkloadRecord.class, () -> view.record(key.namespace(), name(key)).stream().toList())
                .stream().findFirst();
    }

    private String name(WorkloadKey key) {
        return key.kind().type() + "." + key.name() + tenantSuffix;
    }

    private WorkloadRecord blank(String namespace, String name, Map<String, String> labels) {
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder().withNamespace(namespace).withName(name).addToLabels(labels)
                .addToLabels(Marks.MANAGED_BY, Marks.MANAGER).addToLabels(Marks.TENANT, tenant).build());
        return record;
    }
}
