package dev.highlander.controlplane.apiserver.fairness;

import java.time.Duration;

/**
 * How much a client may ask, and how much all may ask at once.
 *
 * @param rate requests a second that each client may go on making for ever, more than 0
 * @param burst how many it may make at once after a rest, at least 1
 * @param seats how many requests are answered at once, watches and streams not counted, at least 1
 * @param queue how many requests of one client may wait for a seat or for the CPUs, at least 0
 * @param patience how long a request may wait before it is refused
 */
public record FlowLimits(double rate, int burst, int seats, int queue, Duration patience) {
    /** Enough for a busy operator, and as many at once as kube-apiserver answers by default (400 reads and 200 writes). */
    public static final FlowLimits DEFAULT = new FlowLimits(1000, 2000, 600, 100, Duration.ofSeconds(5));

    /** Checks the numbers. */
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
