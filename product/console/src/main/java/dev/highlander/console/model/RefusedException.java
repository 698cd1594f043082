package dev.highlander.console.model;

/** What was asked can't be done as things are; nothing has changed. The message says why, and is shown to who asked. */
public class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Refuses. */
    public RefusedException(String message) {
        super(message);
    }
}
