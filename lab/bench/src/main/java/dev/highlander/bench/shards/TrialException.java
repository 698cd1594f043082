package dev.highlander.bench.shards;

/** A shard benchmark timed out while waiting for an expected state. */
public final class TrialException extends Exception {
    private static final long serialVersionUID = 1;

    TrialException(String message) {
        super(message);
    }
}
