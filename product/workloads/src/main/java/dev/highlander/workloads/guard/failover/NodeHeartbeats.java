package dev.highlander.workloads.guard.failover;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Tells whether a kubelet has missed a heartbeat. A node's clock may be wrong, so this times on the leader's own clock how long the kubelet's Lease has
 * stayed unchanged. A watch starts that timer early, also on a standby, so that a new leader need not start it again.
 * Only a direct read ends it, so a watch that lags can delay the verdict but not cause it. Thread-safe.
 */
public final class NodeHeartbeats implements AutoCloseable {
    private final ClusterReads reads;
    private final Optional<KubernetesClient> client;
    private final WatchedLeases leases;
    private final TimeSource time;
    private final Informers informers = new Informers();
    private final Map<String, Seen> byNode = new ConcurrentHashMap<>();
    /** Guarded by this. */
    private boolean startable = true;

    /**
     * A heartbeat, and when the leader first saw it.
     *
     * @param aliveSince the first of the heartbeats that have followed each other in time, by the node's clock
     */
    private record Seen(Heartbeat heartbeat, long at, Instant aliveSince) {
        Seen(Heartbeat heartbeat, long at) {
            this(heartbeat, at, heartbeat.renewed());
        }

        /** A gap counts by either clock: the leader may have seen this heartbeat late, and the next may have been delivered late. */
        Seen followedBy(Seen next) {
            boolean missed = isOverdueAt(next.at, Heartbeat::timeout) || Duration
                    .between(heartbeat.renewed(), next.heartbeat.renewed()).abs().compareTo(heartbeat.timeout()) > 0;
            return missed ? next : new Seen(next.heartbeat, next.at, aliveSince);
        }

        boolean isOverdueAt(long now, Function<Heartbeat, Duration> timeout) {
            return now - at > timeout.apply(heartbeat).toNanos();
        }
    }

    /** Without a client there is no watch, and a node's timer starts when {@link #isOverdue} is first asked. */
    public NodeHeartbeats(ClusterReads reads, Optional<KubernetesClient> client, WatchedLeases leases,
            TimeSource time) {
        this.leases = leases;
        this.reads = reads;
        this.client = client;
        this.time = time;
    }

    /** Starts the watch, unless it was started or closed before. */
    public synchronized void watch() {
        if (startable && client.isPresent()) {
            startable = false;
            Informer<Lease> _ = informers.watch(client.get(), Lease.class).inNamespace("kube-node-lease")
                    .handler(new Handler()).start();
        }
    }

    /** False if the kubelet has no Lease, or the controller may not read it. The time before the end of an outage of the API server does not count. */
    public boolean isOverdue(String node) {
        return isOverdue(node, Heartbeat::timeout);
    }

    /** The same with another timeout. */
    public boolean isOverdue(String node, Function<Heartbeat, Duration> timeout) {
        long askedAt = time.nanos();
        Seen last = byNode.get(node);
        if (last != null && !last.isOverdueAt(askedAt, timeout)) {
            return false;
        }
        Heartbeat current = reads.heartbeat(node).orElse(null);
        return current != null && observe(node, current).isOverdueAt(askedAt, timeout)
                && leases.connectedSince().map(since -> new Seen(current, since).isOverdueAt(askedAt, timeout))
                        .orElse(true);
    }

    /** For how long a kubelet has been seen to send every heartbeat in time. It is zero if the last one is overdue, or cannot be read. */
    Duration aliveFor(String node) {
        Heartbeat current = reads.heartbeat(node).orElse(null);
        if (current == null) {
            return Duration.ZERO;
        }
        Seen seen = observe(node, current);
        return seen.isOverdueAt(time.nanos(), Heartbeat::timeout)
                ? Duration.ZERO
                : Duration.between(seen.aliveSince, seen.heartbeat.renewed());
    }

    @Override
    public synchronized void close() {
        startable = false;
        informers.close();
    }

    private Seen observe(String node, Heartbeat heartbeat) {
        return requireNonNull(byNode.merge(node, new Seen(heartbeat, time.nanos()),
                (before, now) -> before.heartbeat.equals(heartbeat) ? before : before.followedBy(now)));
    }

    private final class Handler implements ResourceEventHandler<Lease> {
        @Override
        public void onAdd(Lease lease) {
            if (lease.getSpec() != null && lease.getSpec().getRenewTime() != null) {
                Seen _ = observe(lease.getMetadata().getName(),
                        new Heartbeat(lease.getSpec().getRenewTime().toInstant(),
                                Duration.ofSeconds(requireNonNullElse(lease.getSpec().getLeaseDurationSeconds(), 0))));
            }
        }

        @Override
        public void onUpdate(Lease before, Lease after) {
            onAdd(after);
        }

        @Override
        public void onDelete(Lease lease, boolean finalStateUnknown) {
            byNode.remove(lease.getMetadata().getName());
        }
    }
}
