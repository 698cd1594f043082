package dev.highlander.app.cli;

/** An error that the user can fix. Its message is printed without a stack trace, and the exit code is 2. */
public final class UserError extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The message gives the problem and the remedy, in one line for each problem. */
    public UserError(String message) {
        super(message, null, false, false);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
