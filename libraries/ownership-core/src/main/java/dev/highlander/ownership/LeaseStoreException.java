package dev.highlander.ownership;

/**
 * Thrown when a lease store fails or times out. Each request of the batch may or may not have been executed.
 *
 * <p>It is safe to retry with the same holder.
 */
public class LeaseStoreException extends RuntimeException {
    /**
     * Creates an exception without a cause.
     *
     * @param message what was attempted, on what, and what was found
     */
    public LeaseStoreException(String message) {
        super(message);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param message what was attempted, on what, and what was found
     * @param cause the underlying failure
     */
    public LeaseStoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
