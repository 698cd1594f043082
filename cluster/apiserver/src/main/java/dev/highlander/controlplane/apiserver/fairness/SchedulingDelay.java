package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Detects CPU overload by how long a runnable virtual thread waits for a carrier thread. Thread-safe.
 *
 * <p>The number of requests in flight does not show overload: only one non-blocking request runs per carrier, and the
 * rest wait in the scheduler's run queue, which has no bound, priorities or fairness. So this class submits a probe
 * task to that queue and reports overload while the probe is overdue. Probes are sent on demand, so an idle server has
 * no timer.
 */
final class SchedulingDelay {
    static final Duration PROBE_INTERVAL = Duration.ofMillis(20);
    static final Duration LIMIT = Duration.ofMillis(30);

    private final TimeSource time;
    private final Executor scheduler;
    /** Whether a probe is scheduled or in the run queue. */
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile @Nullable Probe queued;

    private record Probe(long submitted, CountDownLatch ran) {}

    /**
     * Creates a detector.
     *
     * @param scheduler runs a task on the same threads as requests
     */
    SchedulingDelay(TimeSource time, Executor scheduler) {
        this.time = time;
        this.scheduler = scheduler;
    }

    /** Whether the run queue is too long to add to it. */
    boolean isHigh() {
        return overdue() != null;
    }

    /** Waits until the overdue probe, if any, has run. */
    void awaitLow() throws InterruptedException {
        Probe probe = overdue();
        if (probe != null) {
            probe.ran().await();
        }
    }

    private @Nullable Probe overdue() {
        if (!probing.get() && probing.compareAndSet(false, true)) {
            // From the timer's thread: a task that a carrier submits goes to that carrier's own queue, ahead of the others.
            time.after(PROBE_INTERVAL, this::submit);
        }
        Probe probe = queued;
        return probe != null && time.nanos() - probe.submitted() > LIMIT.toNanos() ? probe : null;
    }

    private void submit() {
        Probe probe = new Probe(time.nanos(), new CountDownLatch(1));
        queued = probe;
        scheduler.execute(() -> {
            queued = null;
            probing.set(false);
            probe.ran().countDown();
        });
    }
}
