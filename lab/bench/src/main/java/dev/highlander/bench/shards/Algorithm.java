package dev.highlander.bench.shards;

import dev.highlander.sharding.ring.Strategy;
import java.util.function.IntFunction;

/** The key placement algorithms that the benchmark compares: Highlander's strategies, and well-known alternatives. */
public enum Algorithm {
    /** Highlander's default: a hash ring with 100 virtual nodes per worker. */
    CONSISTENT_HASH("consistent-hash", workers -> RingPlacement.of(strategy("consistent-hash", 1.25), workers)),
    /** Highlander's consistent hashing with bounded loads, at a load factor of 1.25. */
    BOUNDED_HASH("bounded-hash, 1.25", workers -> RingPlacement.of(strategy("bounded-hash", 1.25), workers)),
    /** Bounded loads at a load factor of 1.05. */
    TIGHT_HASH("bounded-hash, 1.05", workers -> RingPlacement.of(strategy("bounded-hash", 1.05), workers)),
    /** Highlander's strategy with equal shares. */
    ROUND_ROBIN("round-robin", workers -> RingPlacement.of(strategy("round-robin", 1.25), workers)),
    /** Jump consistent hash (Lamping and Veach). */
    JUMP("jump", JumpHash::new),
    /** Maglev hashing (Eisenbud et al.). */
    MAGLEV("maglev", Maglev::of),
    /** Rendezvous hashing (Thaler and Ravishankar). */
    RENDEZVOUS("rendezvous", Rendezvous::of),
    /** AnchorHash (Mendelson et al.). */
    ANCHOR("anchor", AnchorHash::of);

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
    public Placement place(int workers) {
        return placement.apply(workers);
    }

    private static Strategy strategy(String name, double factor) {
        return Strategy.of(Configs.spec(Configs.plain(name, factor)));
    }
}
