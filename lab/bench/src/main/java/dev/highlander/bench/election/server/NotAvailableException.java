package dev.highlander.bench.election.server;

/** A prerequisite is missing on this machine, so a measurement is skipped. This does not count as a failure. */
public final class NotAvailableException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message says what is missing and how to get it. */
    public NotAvailableException(String message) {
        super(message);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
