package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an application's health check, and moves the leadership away from a node that fails it:
 * {@link RaftNode#requireHealthy}.
 */
final class HealthMonitor implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    /** A node is unhealthy after this long without a successful check. A hanging check counts as unsuccessful. */
    static final Duration GRACE = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    /** The backoff between leadership transfers, so that a fault on all nodes does not cause constant elections. */
    private static final ExponentialBackoff BACKOFF = ExponentialBackoff.doubling(Duration.ofSeconds(2),
            Duration.ofSeconds(30));

    private final String group;
    private final Callable<?> check;
    private final TimeSource time;
    private final Executor threads;
    private final BooleanSupplier leads;
    private final Supplier<CompletionStage<Void>> handOver;
    // The following fields are guarded by this.
    private long succeeded;
    private long handedOver;
    private Duration pause = Duration.ZERO;
    private String error = "";
    private boolean checking;
    private boolean closed;

    HealthMonitor(String group, Callable<?> check, TimeSource time, Executor threads, BooleanSupplier leads,
            Supplier<CompletionStage<Void>> handOver) {
        this.group = group;
        this.check = check;
        this.time = time;
        this.threads = threads;
        this.leads = leads;
        this.handOver = handOver;
        this.succeeded = time.nanos();
        this.handedOver = succeeded;
    }

    /** Checks now, and again after each interval. */
    synchronized void poll() {
        if (closed) {
            return;
        }
        time.after(INTERVAL, () -> threads.execute(this::poll));
        if (!checking) {
            checking = true;
            threads.execute(this::check);
        }
        Optional<String> failure = failure();
        if (failure.isPresent() && leads.getAsBoolean() && time.since(handedOver).compareTo(pause) >= 0) {
            handedOver = time.nanos();
            pause = BACKOFF.after(pause);
            LOG.warn("group={} event=raft-leader-unhealthy reason=\"{}\"", group, failure.get());
            handOver.get().exceptionally(refused -> {
                LOG.info("group={} event=raft-not-handed-over reason=\"{}\"", group, RaftAdmin.reason(refused));
                return null;
            });
        }
    }

    synchronized Optional<String> failure() {
        return time.since(succeeded).compareTo(GRACE) < 0
                ? Optional.empty()
                : Optional.of("the health check " + (error.isEmpty() ? "does not return" : error));
    }

    @Override
    public synchronized void close() {
        closed = true;
    }

    private void check() {
        try {
            checked(Boolean.FALSE.equals(check.call()) ? "returns false" : "");
        } catch (Exception | Error e) {
            checked("fails: " + RaftAdmin.reason(e));
        }
    }

    private synchronized void checked(String outcome) {
        checking = false;
        error = outcome;
        if (outcome.isEmpty()) {
            succeeded = time.nanos();
            pause = Duration.ZERO;
        }
    }
}
