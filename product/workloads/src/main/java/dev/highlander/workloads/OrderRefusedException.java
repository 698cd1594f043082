package dev.highlander.workloads;

/** An operator's order makes no sense as things are; nothing has changed. The message says why, and what would help. */
public final class OrderRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    OrderRefusedException(String message) {
        super(message);
    }
}
