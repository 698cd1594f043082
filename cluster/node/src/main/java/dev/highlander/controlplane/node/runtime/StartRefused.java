package dev.highlander.controlplane.node.runtime;

/** A container could not be started, and nothing of it runs; the same launch may be tried again later. */
public final class StartRefused extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;

    /**
     * Creates the error.
     *
     * @param reason the container's waiting reason, in CamelCase
     * @param message the waiting message
     */
    public StartRefused(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /**
     * Creates the error with a cause.
     *
     * @param reason the container's waiting reason, in CamelCase
     * @param message the waiting message
     */
    public StartRefused(String reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns the container's waiting reason. */
    public String reason() {
        return reason;
    }
}
