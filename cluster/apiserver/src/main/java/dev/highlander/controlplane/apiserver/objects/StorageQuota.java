package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.access.GroupAuthorizer;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Store;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total size of stored objects, because they are all held in memory.
 *
 * <p>Above the quota, writes that grow the store are rejected. So that a full cluster keeps running and can be cleaned
 * up, these are always allowed: deletions, writes that do not grow an object, small updates to Leases, subresources and
 * terminating objects, and the control plane's cluster-scoped objects. The control plane's pods, new Leases and other
 * small updates may exceed the quota by a quarter.
 */
public final class StorageQuota {
    /** No limit. */
    public static final long NONE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(StorageQuota.class);
    /** The estimated bytes per object for its key, index and tree node. */
    private static final int OVERHEAD = 512;
    private static final int SMALL_GROWTH = 4096;
    private static final int RESERVE_PART = 4;
    private static final int INSUFFICIENT_STORAGE = 507;

    private final Store store;
    private final long limit;
    private final AtomicBoolean exceeded = new AtomicBoolean();

    /**
     * Creates a quota for the store.
     *
     * @param limit in bytes, or {@link #NONE}
     */
    public StorageQuota(Store store, long limit) {
        this.store = store;
        this.limit = limit;
    }

    /** Exports the quota and its use. */
    public void register(PrometheusRegistry metrics) {
        GaugeWithCallback.builder().name("highlander_store_used_bytes")
                .help("Bytes that count against the storage quota.")
                .callback(gauge -> gauge.call((double) used())).register(metrics);
        GaugeWithCallback.builder().name("highlander_store_quota_bytes").help("The storage quota in bytes.")
                .callback(gauge -> gauge.call(limit == NONE ? Double.POSITIVE_INFINITY : (double) limit))
                .register(metrics);
    }

    private long used() {
        return store.size() + store.entries() * OVERHEAD;
    }

    /**
     * Checks a write against the quota.
     *
     * @param current the entry that it replaces; null for a creation
     * @param deleting whether that object is terminating
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 507 if the quota is exceeded
     */
    void check(WriteRequest request, @Nullable Entry current, Document next, boolean deleting) {
        long growth = current == null ? next.size() + OVERHEAD : next.size() - current.document().size();
        if (limit == NONE || growth <= 0) {
            return;
        }
        long used = used();
        long excess = used + growth - limit;
        if (excess <= 0) {
            // Use 10% hysteresis, so that small writes near the limit do not flood the log.
            if (exceeded.get() && used < limit - limit / 10 && exceeded.getAndSet(false)) {
                LOG.info("event=storage-quota-recovered used={} quota={}", used, limit);
            }
            return;
        }
        String resource = request.kind().plural();
        boolean component = request.user().isIn(GroupAuthorizer.COMPONENTS) || request.user().isIn("system:nodes")
                || request.user().name().startsWith("system:kube-");
        boolean small = growth <= SMALL_GROWTH && (current != null || resource.equals("leases"));
        boolean vital = (component && !request.kind().namespaced())
                || (small && current != null
                        && (deleting || resource.equals("leases") || !request.subresource().isEmpty()));
        boolean reserved = small || (component && !resource.equals("events"));
        if (vital || (reserved && excess <= limit / RESERVE_PART)) {
            return;
        }
        if (!exceeded.getAndSet(true)) {
            LOG.warn("event=storage-quota-exceeded used={} quota={} effect=\"writes that add data are rejected\"", used,
                    limit);
        }
        throw new ApiStatus(INSUFFICIENT_STORAGE, "InsufficientStorage",
                "storage quota exceeded: " + used + " of " + limit
                        + " bytes are used, and this write needs " + growth
                        + " more; delete objects, or restart the API server with"
                        + " a larger heap (HIGHLANDER_HEAP) or --storage-quota",
                null).exception();
    }
}
