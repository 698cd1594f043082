package dev.highlander.bench.micro;

import dev.highlander.bench.shards.Algorithm;
import dev.highlander.bench.shards.Placement;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the lookup of a key's owner among 1,000 workers, for Highlander's ring and other consistent hashing
 * algorithms.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RingBenchmark {
    private static final int WORKERS = 1000;
    private static final int KEYS = 1 << 14;

    /** The algorithm. All of Highlander's strategies use the same lookup table, so one represents them. */
    @Param({"CONSISTENT_HASH", "JUMP", "MAGLEV", "RENDEZVOUS", "ANCHOR"})
    @SuppressWarnings("NullAway.Init") // JMH sets it
    private Algorithm algorithm;

    private final long[] keys = new SplittableRandom(1).longs(KEYS).toArray();
    @SuppressWarnings("NullAway.Init") // set before the first round
    private Placement placement;
    private int turn;

    /** For JMH. */
    public RingBenchmark() {}

    /** Builds the placement. */
    @Setup
    public void place() {
        placement = algorithm.place(WORKERS);
    }

    /** Looks up a different key on each call. */
    @Benchmark
    public int lookUp() {
        return placement.lookUp(keys[turn++ & (KEYS - 1)]);
    }
}
