package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Detects CPU overload by how long a runnable virtual thread waits for a carrier. Thread-safe.
 *
 * <p>The number of requests in flight cannot show it: requests that never block run one to a carrier, and the rest wait in the
 * scheduler's run queue, which has no bound, no priorities and no fairness. So a probe is put into that queue, and the delay is high
 * while the probe is overdue. Probes are sent only while somebody asks, so an idle server has no timer.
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
     * A detector.
     *
     * @param scheduler runs a task where requests run
     */
    SchedulingDelay(TimeSource time, Executor scheduler) {
        this.time = time;
        this.scheduler = scheduler;
    }

    /** Whether the run queue is too long to add to it. */
    boolean isHigh() {
        return overdue() != null;
    }

    /** Returns once the run queue has been worked off as far as the overdue probe; at once if there is none. */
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
