package dev.highlander.controlplane.store;

/**
 * The store is unavailable: it is closed, its disk failed, its journal is unreadable, or its database is unreachable.
 * The message says what to do.
 */
public final class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean undecided;

    public StoreException(String message) {
        super(message);
        this.undecided = false;
    }

    public StoreException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private StoreException(String message, Throwable cause, boolean undecided) {
        super(message, cause);
        this.undecided = undecided;
    }

    /** Creates the exception for a change whose outcome is unknown. */
    public static StoreException undecided(String message, Throwable cause) {
        return new StoreException(message, cause, true);
    }

    /** Whether the change may have been committed, or may still be. If so, read the key before retrying. */
    public boolean isUndecided() {
        return undecided;
    }
}
