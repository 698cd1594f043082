package dev.highlander.ownership.internal;

import dev.highlander.ownership.Ownership;
import java.time.Duration;
import org.slf4j.Logger;

/** The thread on which an application's code runs for one ownership. */
public final class LeaderThread {
    private static final Duration FIRST_WARNING = Duration.ofSeconds(10);
    private static final Duration LONGEST_SILENCE = Duration.ofHours(1);

    private final Ownership ownership;
    private final Thread thread;

    private LeaderThread(Ownership ownership, Thread thread) {
        this.ownership = ownership;
        this.thread = thread;
    }

    /** Starts the work. If the process can start no thread, it resigns and throws. */
    public static LeaderThread start(Ownership ownership, Runnable work) {
        try {
            return new LeaderThread(ownership, LibraryThreads.named("owner-of-" + ownership.lease()).start(work));
        } catch (OutOfMemoryError e) {
            ownership.resign();
            throw e;
        }
    }

    /** Interrupts the work and waits for its end, logging its stack at growing intervals. An interrupt ends the wait. */
    public void stop(Logger log) {
        thread.interrupt();
        try {
            ExponentialBackoff intervals = ExponentialBackoff.doubling(FIRST_WARNING, LONGEST_SILENCE);
            for (Duration wait = intervals.initial(); !thread.join(wait); wait = intervals.after(wait)) {
                Throwable stack = new Throwable("thread " + thread.getName() + " is here");
                stack.setStackTrace(thread.getStackTrace());
                log.warn("lease={} epoch={} event=interrupt-ignored reason=\"it goes on without the lease, and this"
                        + " process is no candidate until it ends\"", ownership.lease(), ownership.epoch(), stack);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
