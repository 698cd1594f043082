package dev.highlander.ownership.internal;

import org.jspecify.annotations.Nullable;

/** Thrown by a scheduled task whose process is shutting down, so that its run is recorded as abandoned, and neither as ended nor as a crash. */
public final class RunAbandonedException extends RuntimeException {
    /** Takes what the task's own code threw, if anything. */
    public RunAbandonedException(@Nullable Throwable cause) {
        super("the run was abandoned because the application is stopping", cause);
    }
}
