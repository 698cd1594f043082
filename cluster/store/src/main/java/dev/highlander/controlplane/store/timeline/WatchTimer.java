package dev.highlander.controlplane.store.timeline;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeout timer of one watch, reused across many waits. Thread-safe.
 *
 * <p>A timed park of a virtual thread sets and cancels a JDK timer, and both wake the timer thread. With a thousand
 * watchers, that was a sixth of the cost of an event.
 */
final class WatchTimer {
    private static final ScheduledThreadPoolExecutor TIMERS = new ScheduledThreadPoolExecutor(1,
            Thread.ofPlatform().name("watch-alarms").daemon().factory());

    static {
        TIMERS.setRemoveOnCancelPolicy(true);
        TIMERS.setKeepAliveTime(10, TimeUnit.SECONDS);
        TIMERS.allowCoreThreadTimeOut(true);
    }

    private final Runnable ring;
    private volatile long due = System.nanoTime();

    // Guarded by this.
    private @Nullable Future<?> timer;
    private boolean off;

    /** {@code ring} must not block. */
    WatchTimer(Runnable ring) {
        this.ring = ring;
    }

    /** Whether the timer is pending and fires by the deadline, a {@link System#nanoTime} value. Lock-free. */
    boolean isSetBy(long deadline) {
        return due - System.nanoTime() > 0 && due - deadline <= 0;
    }

    /** Reschedules the timer for the deadline. */
    synchronized void set(long deadline) {
        if (!off) {
            cancel();
            timer = TIMERS.schedule(ring, deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            due = deadline;
        }
    }

    /** Cancels the timer and refuses later ones, which would keep the reader in memory. */
    synchronized void turnOff() {
        off = true;
        cancel();
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
