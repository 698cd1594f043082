package dev.highlander.console.model;

/** A command was rejected in the current state, and changed nothing. The message is shown to the user. */
public class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception with the reason for the rejection. */
    public RefusedException(String message) {
        super(message);
    }
}
