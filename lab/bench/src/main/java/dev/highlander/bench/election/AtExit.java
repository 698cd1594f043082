package dev.highlander.bench.election;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs cleanup actions from a shutdown hook, in reverse order of registration. */
public final class AtExit {
    private static final AtExit ONLY = new AtExit();
    private static final Duration SIGNAL_DELAY = Duration.ofMillis(500);

    // Both fields are guarded by this.
    private final List<Runnable> actions = new ArrayList<>();
    private boolean ending;
    private final CountDownLatch shutdown = new CountDownLatch(1);

    private AtExit() {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("bench-end").unstarted(this::end));
    }

    /** A registered cleanup action. */
    @FunctionalInterface
    public interface Pending {
        /**
         * Unregisters the action. Idempotent.
         *
         * @return false if shutdown has begun, in which case the hook runs the action
         */
        boolean cancel();
    }

    /** Thrown when work that would need cleanup is started during shutdown. */
    public static final class EndingException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        EndingException() {
            super("this process is ending");
        }
    }

    /**
     * Registers an action, which must not throw.
     *
     * @throws EndingException if shutdown has begun
     */
    public static Pending add(Runnable action) {
        return ONLY.register(action);
    }

    /** Whether shutdown has begun. */
    public static boolean isEnding() {
        return ONLY.shutdown.getCount() == 0;
    }

    /**
     * Waits briefly for shutdown to begin. Call it before reporting a failure: Ctrl-C also reaches the child processes,
     * and their exit may be noticed first.
     *
     * @return whether shutdown has begun
     */
    public static boolean awaitEnding() throws InterruptedException {
        return ONLY.shutdown.await(SIGNAL_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Like {@link #awaitEnding}, but throws.
     *
     * @throws EndingException if shutdown has begun
     */
    public static void requireGoingOn() throws InterruptedException {
        if (awaitEnding()) {
            throw new EndingException();
        }
    }

    private synchronized Pending register(Runnable action) {
        if (ending) {
            throw new EndingException();
        }
        actions.add(action);
        return () -> {
            synchronized (this) {
                actions.remove(action);
                return !ending;
            }
        };
    }

    private void end() {
        List<Runnable> left;
        synchronized (this) {
            ending = true;
            shutdown.countDown();
            left = List.copyOf(actions).reversed();
        }
        left.forEach(Runnable::run);
    }
}
