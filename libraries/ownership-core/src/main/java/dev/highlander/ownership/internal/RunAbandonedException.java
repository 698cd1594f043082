package dev.highlander.ownership.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a scheduled task when its process is shutting down. The run is then recorded as abandoned, and does not
 * count as a crash.
 */
public final class RunAbandonedException extends RuntimeException {
    /** Takes what the task's own code threw, if anything. */
    public RunAbandonedException(@Nullable Throwable cause) {
        super("the run was abandoned because the application is stopping", cause);
    }
}
