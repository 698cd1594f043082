package dev.highlander.controlplane.store;

/** The store cannot serve: it is closed, its disk failed, its journal cannot be read, or its database is away. The message says what to do. */
public final class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean undecided;

    /** Says what failed. */
    public StoreException(String message) {
        super(message);
        this.undecided = false;
    }

    /** Says what failed and why. */
    public StoreException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private StoreException(String message, Throwable cause, boolean undecided) {
        super(message, cause);
        this.undecided = undecided;
    }

    /** Of a change of which nobody can tell whether it was kept, or will be. */
    public static StoreException undecided(String message, Throwable cause) {
        return new StoreException(message, cause, true);
    }

    /** Whether the change that failed so may have come to be nevertheless, or still do so. Whoever repeats it must look first. */
    public boolean isUndecided() {
        return undecided;
    }
}
