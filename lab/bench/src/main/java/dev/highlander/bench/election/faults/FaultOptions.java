package dev.highlander.bench.election.faults;

import dev.highlander.ownership.ElectorConfig;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the election fault suite.
 *
 * @param faults the faults to inject, in order
 * @param runs the number of runs per fault; at least 1
 * @param ttl the leases' TTL
 * @param fenced whether the witness rejects stale epochs; false shows what leases alone guarantee
 * @param seed the random seed for the timing of faults
 */
public record FaultOptions(List<Fault> faults, int runs, Duration ttl, boolean fenced, long seed) {
    /** The interval between an owner's writes. */
    public static final Duration EFFECT_EVERY = Duration.ofMillis(5);
    /** The delay between an ownership check and its write, for faults that pause the owner. */
    public static final Duration THINK = Duration.ofMillis(4);

    public FaultOptions {
        faults = List.copyOf(faults);
        if (runs < 1) {
            throw new IllegalArgumentException("runs: " + runs + ", expected 1 or more");
        }
        ElectorConfig.builder("faults", "a").ttl(ttl).build();
    }
}
