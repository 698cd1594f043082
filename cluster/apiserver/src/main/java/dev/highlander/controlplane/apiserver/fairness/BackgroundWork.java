package dev.highlander.controlplane.apiserver.fairness;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Makes bulk deletion yield to clients' requests. Thread-safe.
 *
 * <p>Concurrent writers share CPU and commits about equally, so the share of background work is set by its concurrency: many steps at
 * once on an idle server, one while requests arrive. It is never zero, so the work ends under any load.
 */
public final class BackgroundWork {
    static final int STEPS_WHEN_IDLE = 64;
    /** The server counts as busy for this long after a request has arrived. */
    static final Duration BUSY_FOR = Duration.ofMillis(20);
    /** After this wait a step runs without a permit, so that steps stuck in a webhook do not block all others. */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(250);
    /** After this time a bulk request stops yielding, so that it can finish within the request timeout of a minute. */
    static final Duration LONGEST_YIELD = Duration.ofSeconds(20);

    private final TimeSource time;
    private final Duration longestWait;
    private final Semaphore permits = new Semaphore(STEPS_WHEN_IDLE, true);
    private volatile long busyUntil;

    BackgroundWork(TimeSource time) {
        this(time, LONGEST_WAIT);
    }

    BackgroundWork(TimeSource time, Duration longestWait) {
        this.time = time;
        this.longestWait = longestWait;
        this.busyUntil = time.nanos();
    }

    /** Notes a request to which background work yields. */
    void requestArrived() {
        busyUntil = time.nanos() + BUSY_FOR.toNanos();
    }

    /** Returns an executor for one bulk request, which throttles each step and runs it on the calling thread. */
    public Executor bulk() {
        long began = time.nanos();
        return step -> {
            Runnable leave = time.since(began).compareTo(LONGEST_YIELD) < 0 ? enter() : () -> {};
            try {
                step.run();
            } finally {
                leave.run();
            }
        };
    }

    /**
     * Waits until one step, such as the deletion of one object, may run.
     *
     * @return to be run when the step has ended
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 504 if the thread is interrupted
     */
    Runnable enter() {
        int needed = busyUntil - time.nanos() > 0 ? STEPS_WHEN_IDLE : 1;
        try {
            return permits.tryAcquire(needed, longestWait.toNanos(), TimeUnit.NANOSECONDS)
                    ? () -> permits.release(needed)
                    : () -> {};
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ApiStatus.timeout("the request was interrupted while it yielded to others", 1);
        }
    }

    /** How many more steps could run on an idle server. */
    int free() {
        return permits.availablePermits();
    }
}
