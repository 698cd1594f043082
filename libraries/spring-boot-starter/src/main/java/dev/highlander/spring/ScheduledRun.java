package dev.highlander.spring;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Ownership;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link RunOnce} method.
 *
 * @param name the job's name
 * @param scheduledTime the time that this run is for
 * @param ownership the job's lease, for fences and for checking that it is still held
 */
public record ScheduledRun(String name, Instant scheduledTime, Ownership ownership) {
    private static final ThreadLocal<ScheduledRun> CURRENT = new ThreadLocal<>();

    /**
     * Returns the run on this thread.
     *
     * @throws IllegalStateException if the thread is not in a {@link RunOnce} method
     */
    public static ScheduledRun current() {
        ScheduledRun run = CURRENT.get();
        if (run == null) {
            throw new IllegalStateException("thread " + Thread.currentThread().getName()
                    + " is not in a @RunOnce method;"
                    + " pass the ScheduledRun to other threads, and call the method through its bean, not through 'this'");
        }
        return run;
    }

    /** Returns the fencing token: higher than that of every earlier run of this job. */
    public Epoch epoch() {
        return ownership.epoch();
    }

    static Optional<ScheduledRun> find() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Sets this thread's run, and returns the one before. */
    static @Nullable ScheduledRun replace(@Nullable ScheduledRun run) {
        ScheduledRun before = CURRENT.get();
        if (run == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(run);
        }
        return before;
    }
}
