package dev.highlander.app.controller;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.config.HighlanderConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this controller can reach its cluster, found by reading the tenant's fence at every renewal interval. Informers cannot tell: to
 * them a lost cluster looks like a quiet one. Thread-safe.
 */
final class ClusterReach implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReach.class);
    private static final Duration RETRY = Duration.ofMillis(500);
    /** A busy API server is no reason to change leaders, however short the lease. */
    private static final Duration SHORTEST_LIMIT = Duration.ofSeconds(5);
    /** The client retries by itself, so a short outage shows only as a probe that takes longer than this. */
    private static final Duration SLOW_PROBE = Duration.ofSeconds(3);

    private final Supplier<CompletionStage<?>> probe;
    private final TimeSource time;
    private final Duration interval;
    private final Duration limit;
    private final Runnable unreachable;

    // Guarded by this.
    private TimeSource.Cancellable next = () -> {};
    /** Runs from the first probe that has not succeeded yet. */
    private TimeSource.@Nullable Cancellable deadline;
    private String failure = "";
    private long lastSuccess;
    private long connectedSince;
    private boolean closed;

    private volatile String trouble = "";

    /**
     * Sends no probe before {@link #start}.
     *
     * @param probe a request that ends by itself, with a timeout at the latest
     * @param unreachable run when the cluster counts as unreachable, and again while it stays so; must not block
     */
    ClusterReach(Supplier<CompletionStage<?>> probe, HighlanderConfig.Leader leader, TimeSource time,
            Runnable unreachable) {
        this.probe = probe;
        this.time = time;
        this.interval = Collections.max(List.of(leader.renewInterval(), Duration.ofSeconds(1)));
        // A dead connection is replaced within one lease, which is to be tried first.
        this.limit = Collections.max(List.of(leader.lockTtl().multipliedBy(4).dividedBy(3), SHORTEST_LIMIT));
        this.unreachable = unreachable;
        this.lastSuccess = time.nanos();
        this.connectedSince = lastSuccess;
    }

    synchronized void start() {
        next = time.after(interval, this::probe);
    }

    /** Since when all probes have succeeded in time, by {@link TimeSource#nanos}; the present during an outage. */
    synchronized long connectedSince() {
        return time.since(lastSuccess).compareTo(interval.plus(SLOW_PROBE)) > 0 ? time.nanos() : connectedSince;
    }

    /** Why the cluster counts as unreachable; empty while it does not. */
    Optional<String> trouble() {
        return Optional.of(trouble).filter(text -> !text.isEmpty());
    }

    @Override
    public synchronized void close() {
        closed = true;
        next.cancel();
        clearDeadline();
    }

    private void probe() {
        synchronized (this) {
            if (closed) {
                return;
            }
            if (deadline == null) {
                failure = "no response";
                deadline = time.after(limit, this::overdue);
            }
        }
        var _ = probe.get().whenComplete((_, failed) -> probed(failed));
    }

    private synchronized void probed(@Nullable Throwable failed) {
        connectedSince = failed == null ? connectedSince() : time.nanos();
        if (failed == null) {
            lastSuccess = time.nanos();
            clearDeadline();
            if (!trouble.isEmpty()) {
                LOG.info("event=cluster-reachable");
            }
            trouble = "";
        } else {
            Throwable cause = failed instanceof CompletionException && failed.getCause() != null
                    ? failed.getCause()
                    : failed;
            failure = MissingPermission.explain(String.valueOf(cause.getMessage()));
        }
        if (!closed) {
            next = time.after(failed == null ? interval : RETRY, this::probe);
        }
    }

    private void overdue() {
        synchronized (this) {
            if (deadline == null) {
                return;
            }
            if (trouble.isEmpty()) {
                LOG.warn("event=cluster-unreachable for={} reason=\"{}\"", limit, failure);
            }
            trouble = "cannot reach the cluster: " + failure;
            deadline = time.after(limit, this::overdue);
        }
        unreachable.run();
    }

    private synchronized void clearDeadline() {
        if (deadline != null) {
            deadline.cancel();
            deadline = null;
        }
    }
}
