package dev.highlander.ownership.internal;

import java.time.Duration;

/** A store's first connection also loads its client's classes, so its time does not count against the first request. */
public final class FirstConnection {
    /** The default timeout of one attempt, with its login. */
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    private FirstConnection() {}
}
