package dev.highlander.bench.raft.node;

import dev.highlander.ownership.Ownership;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the ownership's deadline after each renewal, because a killed or paused process cannot report afterwards how
 * long it was the owner.
 */
final class DeadlineReporter {
    private static final long POLL_NANOS = 5_000_000;

    private final BiConsumer<Ownership, Long> prolonged;
    private final Thread thread;
    private volatile @Nullable Ownership held;

    private DeadlineReporter(BiConsumer<Ownership, Long> prolonged) {
        this.prolonged = prolonged;
        this.thread = Thread.ofPlatform().name("hold-watch").daemon().unstarted(this::run);
    }

    /**
     * Starts the polling thread.
     *
     * @param prolonged receives the ownership and its new deadline
     */
    static DeadlineReporter start(BiConsumer<Ownership, Long> prolonged) {
        DeadlineReporter watch = new DeadlineReporter(prolonged);
        watch.thread.start();
        return watch;
    }

    /** Polls this ownership until it ends. */
    void watch(Ownership ownership) {
        held = ownership;
        LockSupport.unpark(thread);
    }

    private void run() {
        Ownership last = null;
        long deadline = 0;
        while (true) {
            Ownership now = held;
            if (now == null || !now.isHeld()) {
                LockSupport.parkNanos(this, now == null ? Long.MAX_VALUE : POLL_NANOS);
                continue;
            }
            long next = now.deadline();
            if (!now.equals(last) || next != deadline) {
                last = now;
                deadline = next;
                prolonged.accept(now, next);
            }
            LockSupport.parkNanos(this, POLL_NANOS);
        }
    }
}
