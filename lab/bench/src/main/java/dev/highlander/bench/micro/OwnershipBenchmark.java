package dev.highlander.bench.micro;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LocalFence;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the overhead of ownership: lease renewal, the check before each action, and fencing at the target. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class OwnershipBenchmark {
    private static final ElectorConfig CONFIG = ElectorConfig.of("bench", "first");
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final SteppedTime time = new SteppedTime();
    private final InProcessLeaseStore store = new InProcessLeaseStore(time);
    private final LocalFence fence = new LocalFence();
    private Elector elector;
    private Ownership ownership;
    private Epoch epoch;

    /** For JMH. */
    public OwnershipBenchmark() {}

    /** Becomes the owner. */
    @Setup
    public void acquire() throws InterruptedException {
        elector = Elector.start(CONFIG, store, time, new NoOpListener());
        time.advance(CONFIG.renewal());
        ownership = elector.await();
        epoch = ownership.epoch();
    }

    /** Verifies that the ownership was held throughout, since the results are invalid otherwise. */
    @TearDown
    public void check() {
        if (!ownership.isHeld()) {
            throw new IllegalStateException("the ownership was lost while it was measured");
        }
        store.close();
    }

    /**
     * Runs one renewal cycle, which by default happens every five seconds: the timer, the elector's state machine and
     * the store request.
     */
    @Benchmark
    public boolean renewal() {
        time.advance(CONFIG.renewal());
        return elector.isOwner();
    }

    /** Runs an empty action under the ownership check. */
    @Benchmark
    public Epoch action() {
        return ownership.within(MOMENT, ownership::epoch);
    }

    /** Checks an epoch against an in-process fence. */
    @Benchmark
    public boolean fence() {
        return fence.admit(CONFIG.lease(), epoch);
    }

    private static final class NoOpListener implements OwnershipListener {
        @Override
        public void gained(Ownership gained) {}

        @Override
        public void lost(Ownership gone, Loss loss) {}
    }
}
