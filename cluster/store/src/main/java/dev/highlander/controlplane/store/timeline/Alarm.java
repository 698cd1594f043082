package dev.highlander.controlplane.store.timeline;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends the waits of one reader in time, with one timer for many waits. A virtual thread that parks for a time has the JDK set a timer and cancel it
 * again, and both wake the timers' thread: with a thousand watchers that was a sixth of the cost of an event. Thread-safe.
 */
final class Alarm {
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
    Alarm(Runnable ring) {
        this.ring = ring;
    }

    /** Whether it has yet to ring, and will by a deadline; times are those of {@link System#nanoTime}. Takes no lock. */
    boolean isSetBy(long deadline) {
        return due - System.nanoTime() > 0 && due - deadline <= 0;
    }

    /** Has it ring at a deadline instead of when it would have. */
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
