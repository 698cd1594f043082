package dev.highlander.bench.shards;

/** Something that was to be measured did not happen. */
public final class TrialException extends Exception {
    private static final long serialVersionUID = 1;

    /** With what did not. */
    TrialException(String message) {
        super(message);
    }
}
