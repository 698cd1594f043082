package dev.highlander.ownership.raft.internal.storage;

import java.io.IOException;

/**
 * Thrown when a Raft log is damaged, or is in use by another process. Unlike a failed write, this needs an operator.
 */
public final class UnusableLogException extends IOException {
    private static final long serialVersionUID = 1;

    /** The message says what was found, and what to do. */
    public UnusableLogException(String message) {
        super(message);
    }
}
