package dev.highlander.bench.election.speed;

import dev.highlander.ownership.ElectorConfig;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the election benchmark.
 *
 * @param parts the measurements to run
 * @param operations the acquire, renew and release cycles in each latency round
 * @param handOvers the total number of planned handovers
 * @param runs the total number of kills, and of partitions
 * @param ownerships the numbers of leases for which the cost is measured
 * @param rounds the rounds per library, at least 1; latencies and costs are medians of the rounds
 * @param ttl the TTL for the failover measurements
 * @param heldTtl the TTL for the cost and latency measurements
 * @param seed the random seed for the timing of faults
 */
public record SpeedOptions(List<Part> parts, int operations, int handOvers, int runs, List<Integer> ownerships,
        int rounds,
        Duration ttl, Duration heldTtl, long seed) {
    /** The interval between an owner's writes, which is the resolution of a measured gap. */
    public static final Duration EFFECT_EVERY = Duration.ofMillis(5);
    /**
     * The acquire, renew and release cycles with which a Highlander contender warms up. HotSpot compiles a method after
     * 200 calls.
     */
    static final int WARM_UP = 100;

    public SpeedOptions {
        parts = List.copyOf(parts);
        ownerships = List.copyOf(ownerships);
        atLeastOne("operations", operations);
        atLeastOne("handOvers", handOvers);
        atLeastOne("runs", runs);
        atLeastOne("rounds", rounds);
        ownerships.forEach(count -> atLeastOne("ownerships", count));
        ElectorConfig.builder("speed", "a").ttl(ttl).build();
        ElectorConfig.builder("speed", "a").ttl(heldTtl).build();
    }

    /** The length of a cost round, in which each lease is renewed twice. */
    public Duration window() {
        return heldTtl.multipliedBy(2).dividedBy(3);
    }

    private static void atLeastOne(String field, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(field + ": " + value + ", expected 1 or more");
        }
    }
}
