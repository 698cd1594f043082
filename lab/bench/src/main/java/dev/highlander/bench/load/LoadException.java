package dev.highlander.bench.load;

import org.jspecify.annotations.Nullable;

/** A benchmark request failed or got an unexpected response. */
public final class LoadException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a one-line message. */
    public LoadException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
