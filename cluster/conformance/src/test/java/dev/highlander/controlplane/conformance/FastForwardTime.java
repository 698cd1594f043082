package dev.highlander.controlplane.conformance;

import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** A clock that follows real time and can also be fast-forwarded. */
final class FastForwardTime implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(2);

    private final ManualTime time = new ManualTime(InstantSource.system().instant());
    /** Only one thread advances the clock at a time. */
    private final ReentrantLock passing = new ReentrantLock();
    private final Thread ticking = Thread.ofPlatform().name("hurried-time").start(this::tick);
    private volatile boolean closed;

    /** The time source for the components under test. */
    ManualTime time() {
        return time;
    }

    /** Advances the clock. Timers that become due have started when this returns. */
    void pass(Duration duration) {
        passing.lock();
        try {
            time.advance(duration);
        } finally {
            passing.unlock();
        }
    }

    private void tick() {
        long last = System.nanoTime();
        while (!closed) {
            LockSupport.parkNanos(TICK.toNanos());
            long now = System.nanoTime();
            pass(Duration.ofNanos(now - last));
            last = now;
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            ticking.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
