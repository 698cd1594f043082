package dev.highlander.bench.shards;

import dev.highlander.sharding.ring.Strategy;
import java.util.function.IntFunction;

/** The ways to place keys that are compared: ours, and published ones. */
public enum Algorithm {
    /** Ours by default: a ring with 100 points for each worker. */
    CONSISTENT_HASH("consistent-hash", workers -> RingPlacement.of(strategy("consistent-hash", 1.25), workers)),
    /** Ours with bounded loads. */
    BOUNDED_HASH("bounded-hash, 1.25", workers -> RingPlacement.of(strategy("bounded-hash", 1.25), workers)),
    /** The same with a tighter bound. */
    TIGHT_HASH("bounded-hash, 1.05", workers -> RingPlacement.of(strategy("bounded-hash", 1.05), workers)),
    /** Ours with equal parts. */
    ROUND_ROBIN("round-robin", workers -> RingPlacement.of(strategy("round-robin", 1.25), workers)),
    /** Lamping and Veach. */
    JUMP("jump", JumpHash::new),
    /** Eisenbud and others. */
    MAGLEV("maglev", Maglev::of),
    /** Thaler and Ravishankar. */
    RENDEZVOUS("rendezvous", Rendezvous::of),
    /** Mendelson and others. */
    ANCHOR("anchor", AnchorHash::of);

    private final String label;
    // Each keeps nothing between two calls.
    @SuppressWarnings("ImmutableEnumChecker")
    private final IntFunction<Placement> placement;

    Algorithm(String label, IntFunction<Placement> placement) {
        this.label = label;
        this.placement = placement;
    }

    /** As it is called in tables. */
    public String label() {
        return label;
    }

    /** Keys placed on so many workers. */
    public Placement place(int workers) {
        return placement.apply(workers);
    }

    private static Strategy strategy(String name, double factor) {
        return Strategy.of(Configs.spec(Configs.plain(name, factor)));
    }
}
