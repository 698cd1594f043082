package dev.highlander.app.cli;

/** An error response from a console, with its message. */
public final class ConsoleException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final int code;

    public ConsoleException(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** The HTTP status. */
    public int code() {
        return code;
    }
}
