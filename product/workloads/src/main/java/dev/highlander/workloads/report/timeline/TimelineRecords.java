package dev.highlander.workloads.report.timeline;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * The WorkloadRecords {@code timeline.KIND.NAME.TENANT} in the informer cache. They lack the labels that name a workload, so the reconciler of workloads
 * ignores them, as does version 0.2.0: both would delete an injected workload's as undesired. Thread-safe.
 */
public final class TimelineRecords {
    private static final String PREFIX = "timeline.";

    private final InformerCache cache;
    private final String tenant;
    private final String suffix;
    private final CountDownLatch restored = new CountDownLatch(1);

    public TimelineRecords(InformerCache cache, String tenant) {
        this.cache = cache;
        this.tenant = tenant;
        this.suffix = "." + KubernetesFence.suffix(tenant);
    }

    /** The history in memory now continues the stored timelines, which must not be overwritten before. */
    public void restored() {
        restored.countDown();
    }

    void awaitRestored() throws InterruptedException {
        restored.await();
    }

    /** Every stored timeline of the tenant. */
    public Map<WorkloadKey, RunHistory> all() {
        Map<WorkloadKey, RunHistory> all = new HashMap<>();
        cache.records().filter(cache::hasOwnTenantLabel)
                .forEach(record -> keyOf(record).ifPresent(key -> all.put(key, content(record))));
        return all;
    }

    public Optional<WorkloadRecord> get(WorkloadKey key) {
        return cache.record(key.namespace(), name(key)).filter(cache::hasOwnTenantLabel);
    }

    static RunHistory content(WorkloadRecord record) {
        return requireNonNullElse(record.getSpec(), RunHistory.EMPTY);
    }

    /** A record that is yet to be written. */
    WorkloadRecord of(WorkloadKey key, RunHistory timeline) {
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder().withNamespace(key.namespace()).withName(name(key))
                .addToLabels(Marks.MANAGED_BY, Marks.MANAGER).addToLabels(Marks.TENANT, tenant).build());
        record.setSpec(timeline);
        return record;
    }

    private String name(WorkloadKey key) {
        return prefix(key.kind()) + key.name() + suffix;
    }

    private Optional<WorkloadKey> keyOf(WorkloadRecord record) {
        String name = record.getMetadata().getName();
        String stem = name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : "";
        return Stream.of(WorkloadKind.values()).filter(kind -> stem.startsWith(prefix(kind))).findFirst()
                .map(kind -> new WorkloadKey(kind, record.getMetadata().getNamespace(),
                        stem.substring(prefix(kind).length())));
    }

    private static String prefix(WorkloadKind kind) {
        return PREFIX + kind.type() + ".";
    }
}
