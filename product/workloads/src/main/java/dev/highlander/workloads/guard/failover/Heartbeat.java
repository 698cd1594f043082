package dev.highlander.workloads.guard.failover;

import java.time.Duration;
import java.time.Instant;

/**
 * The Lease of a kubelet. It shows a lost node most of a minute before the node's condition does.
 *
 * @param renewed by the node's clock; it must not be compared with any other clock
 */
public record Heartbeat(Instant renewed, Duration leaseDuration) {
    private static final Duration MARGIN = Duration.ofSeconds(2);

    /** For how long the Lease may stay unchanged before a heartbeat is missed. A kubelet renews four times per lease: every 10 s by default. */
    public Duration timeout() {
        return leaseDuration.dividedBy(4).plus(MARGIN);
    }
}
