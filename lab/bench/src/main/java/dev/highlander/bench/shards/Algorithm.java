package dev.highlander.bench.shards;

import dev.highlander.sharding.ring.Strategy;
import java.util.function.IntFunction;

/** The strategies of key placement that the benchmark measures. */
public enum Algorithm {
    /** The default: a hash ring with 100 virtual nodes per worker. */
    CONSISTENT_HASH("consistent-hash", workers -> Placement.of(strategy("consistent-hash", 1.25), workers)),
    /** Consistent hashing with bounded loads, at a load factor of 1.25. */
    BOUNDED_HASH("bounded-hash, 1.25", workers -> Placement.of(strategy("bounded-hash", 1.25), workers)),
    /** Bounded loads at a load factor of 1.05. */
    TIGHT_HASH("bounded-hash, 1.05", workers -> Placement.of(strategy("bounded-hash", 1.05), workers)),
    /** Equal shares. */
    ROUND_ROBIN("round-robin", workers -> Placement.of(strategy("round-robin", 1.25), workers));

    private final String label;
    // The factories are stateless.
    @SuppressWarnings("ImmutableEnumChecker")
    private final IntFunction<Placement> placement;

    Algorithm(String label, IntFunction<Placement> placement) {
        this.label = label;
        this.placement = placement;
    }

    /** The name in reports. */
    public String label() {
        return label;
    }

    /** Builds a placement for a number of workers. */
    Placement place(int workers) {
        return placement.apply(workers);
    }

    private static Strategy strategy(String name, double factor) {
        return Strategy.of(Configs.spec(Configs.plain(name, factor)));
    }
}
