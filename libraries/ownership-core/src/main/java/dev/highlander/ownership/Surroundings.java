package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * An elector's dependencies. Many electors may share them, and closing an elector closes none. {@link Highlander} sets
 * them up for you.
 *
 * @param store the lease store
 * @param time the monotonic clock and timers
 * @param fence raised by each new holder before it acts
 * @param random the source of each elector's seed; thread-safe
 * @param announcer the executor of listeners, which may block it; calls for one elector never overlap
 * @param log gets one line for each gain, loss and failure
 * @deprecated use {@link ElectorContext}
 */
@Deprecated(since = "0.3.0")
public record Surroundings(LeaseStore store, TimeSource time, Fence fence, RandomGenerator random, Executor announcer,
        Logger log) {
    /**
     * Returns the default context. It has no fence, uses a secure random generator, runs listeners on platform threads,
     * and writes to the elector's logger.
     */
    public static Surroundings of(LeaseStore store, TimeSource time) {
        ElectorContext defaults = ElectorContext.of(store, time);
        return new Surroundings(store, time, defaults.fence(), defaults.random(), defaults.listenerExecutor(),
                defaults.log());
    }

    /** Returns a copy with this fence. */
    public Surroundings withFence(Fence other) {
        return new Surroundings(store, time, other, random, announcer, log);
    }

    /** Returns a copy with this random generator. */
    public Surroundings withRandom(RandomGenerator other) {
        return new Surroundings(store, time, fence, other, announcer, log);
    }

    /** Returns a copy with listeners run by this executor. */
    public Surroundings withAnnouncer(Executor other) {
        return new Surroundings(store, time, fence, random, other, log);
    }

    ElectorContext toContext() {
        return new ElectorContext(store, time, fence, random, announcer, log);
    }
}
