package dev.highlander.controlplane.apiserver.fairness;

import java.time.Duration;

/**
 * The rate and concurrency limits of {@link FlowControl}.
 *
 * @param rate the sustained requests per second per client, more than 0
 * @param burst the token bucket's size, at least 1
 * @param seats the limit on concurrent requests, excluding watches and streams, at least 1
 * @param queue how many requests of one client may wait for a seat or for the CPUs, at least 0
 * @param patience the queue timeout, after which a request is rejected
 */
public record FlowLimits(double rate, int burst, int seats, int queue, Duration patience) {
    /** A rate that suits a busy operator, and kube-apiserver's default concurrency (400 reads plus 200 writes). */
    public static final FlowLimits DEFAULT = new FlowLimits(1000, 2000, 600, 100, Duration.ofSeconds(5));

    public FlowLimits {
        if (!(rate > 0) || rate > 1e9) {
            throw new IllegalArgumentException(
                    "rate " + rate + ": expected more than 0 and at most 1e9 requests a second");
        }
        if (burst < 1 || seats < 1 || queue < 0) {
            throw new IllegalArgumentException("burst " + burst + ", seats " + seats + ", queue " + queue
                    + ": expected at least 1, 1 and 0");
        }
        if (patience.isNegative()) {
            throw new IllegalArgumentException("patience " + patience + ": expected 0 or more");
        }
    }
}
