package dev.highlander.ownership;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.time.TimeSource;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An elector's dependencies. Many electors may share them, and closing an elector closes none. {@link Highlander} sets
 * them up for you.
 *
 * @param store the lease store
 * @param time the monotonic clock and timers
 * @param fence raised by each new holder before it acts
 * @param random the source of each elector's seed; thread-safe
 * @param listenerExecutor runs the listeners, which may block it; calls for one elector never overlap
 * @param log gets one line for each gain, loss and failure
 */
public record ElectorContext(LeaseStore store, TimeSource time, Fence fence, RandomGenerator random,
        Executor listenerExecutor,
        Logger log) {
    static final Executor LISTENER_THREADS = LibraryThreads.unbounded("ownership-listener");

    /**
     * Returns the default context. It has no fence, uses a secure random generator, runs listeners on platform threads,
     * and writes to the elector's logger.
     */
    public static ElectorContext of(LeaseStore store, TimeSource time) {
        return new ElectorContext(store, time, Fence.none(), new SecureRandom(),
                LISTENER_THREADS,
                LoggerFactory.getLogger(Elector.class));
    }

    /** Returns a copy with this fence. */
    public ElectorContext withFence(Fence other) {
        return new ElectorContext(store, time, other, random, listenerExecutor, log);
    }

    /** Returns a copy with this random generator. */
    public ElectorContext withRandom(RandomGenerator other) {
        return new ElectorContext(store, time, fence, other, listenerExecutor, log);
    }

    /** Returns a copy with listeners run by this executor. */
    public ElectorContext withListenerExecutor(Executor other) {
        return new ElectorContext(store, time, fence, random, other, log);
    }
}
