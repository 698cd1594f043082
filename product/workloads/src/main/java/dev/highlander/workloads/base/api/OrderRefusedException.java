package dev.highlander.workloads.base.api;

/** An operation does not apply in the current state, and has changed nothing. The message has the reason and a remedy. */
public final class OrderRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates one whose message gives the reason and a remedy. */
    public OrderRefusedException(String message) {
        super(message);
    }
}
