package dev.highlander.ownership.raft;

import dev.highlander.ownership.LeaseStoreException;

/** Thrown when a request to a Raft group fails or times out. It may or may not have been executed. */
public final class RaftException extends LeaseStoreException {
    private static final long serialVersionUID = 1;

    public RaftException(String message) {
        super(message);
    }

    public RaftException(String message, Throwable cause) {
        super(message, cause);
    }
}
