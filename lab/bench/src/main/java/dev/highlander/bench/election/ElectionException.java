package dev.highlander.bench.election;

import org.jspecify.annotations.Nullable;

/** A benchmark's child process failed to start, exited unexpectedly or timed out. */
public final class ElectionException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a one-line message. */
    public ElectionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
