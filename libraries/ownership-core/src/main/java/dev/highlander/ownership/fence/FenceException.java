package dev.highlander.ownership.fence;

/**
 * Thrown when a fence is unreachable or unreadable, so it is unknown whether the epoch was recorded.
 *
 * <p>Retrying with the same epoch is safe. An elector retries by itself, and does not act meanwhile.
 */
public class FenceException extends RuntimeException {
    /** Creates an exception without a cause. */
    public FenceException(String message) {
        super(message);
    }

    /** Creates an exception with a cause. */
    public FenceException(String message, Throwable cause) {
        super(message, cause);
    }
}
