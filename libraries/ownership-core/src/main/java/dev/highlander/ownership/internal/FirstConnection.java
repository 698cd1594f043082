package dev.highlander.ownership.internal;

import java.time.Duration;

/**
 * Defines the timeout of a store's first connection. That connection is slow because it also loads the client's
 * classes, so it does not count against the timeout of the first request.
 */
public final class FirstConnection {
    /** The default timeout of one attempt, with its login. */
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    private FirstConnection() {}
}
