package dev.highlander.controlplane.node.internal;

import java.time.Duration;

/** How long a {@link LogArchive} keeps output, and how much disk space all of it may take. */
public record LogRetention(Duration maxAge, long maxBytes) {
    public static final LogRetention DEFAULT = new LogRetention(Duration.ofDays(30), 1L << 30);
}
