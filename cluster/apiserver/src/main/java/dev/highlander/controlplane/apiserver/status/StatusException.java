package dev.highlander.controlplane.apiserver.status;

/**
 * Carries an API error to the client. It has no stack trace, because it is an expected response and not a server fault.
 */
public final class StatusException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient ApiStatus status;

    /** Wraps a status. */
    public StatusException(ApiStatus status) {
        super(status.message(), null, false, false);
        this.status = status;
    }

    /** The status to send to the client. */
    public ApiStatus status() {
        return status;
    }
}
