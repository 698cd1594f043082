package dev.highlander.ownership;

import dev.highlander.ownership.internal.FailoverWait;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A held lock, as returned by {@link LeaseManager#tryTake} and {@link Highlander#tryLock}. Close it to release it.
 *
 * <pre>{@code
 * Optional<LeaseLock> taken = highlander.tryLock("invoices");
 * if (taken.isPresent()) {
 *     try (LeaseLock lock = taken.get()) {
 *         sendInvoices(lock.ownership().epoch());
 *     }
 * }
 * }</pre>
 *
 * <p>The lease is renewed in the background until the lock is closed or lost. A lost lock is not acquired again.
 * Thread-safe.
 */
public final class LeaseLock implements AutoCloseable {
    private final ElectorConfig config;
    private final Elector elector;
    /** Null if the elector stopped without gaining the lease. */
    private final CompletableFuture<@Nullable Ownership> gained = new CompletableFuture<>();
    private final Worker worker = new Worker();

    /** Begins the attempt. */
    LeaseLock(ElectorConfig config, ElectorContext context, EpochCache epochs) {
        this.config = config;
        this.elector = Elector.start(new OneAttempt(config, epochs, new SplittableRandom(context.random().nextLong())),
                context,
                new OwnershipListener() {
                    @Override
                    public void gained(Ownership ownership) {
                        gained.complete(ownership);
                    }

                    @Override
                    public void lost(Ownership ownership, Loss loss) {
                        worker.interruptAndAwait();
                    }
                });
        elector.stopped().whenComplete((ignored, failure) -> gained.complete(null));
    }

    /** Returns the ownership, which has the epoch and tells whether the lock is still held. */
    public Ownership ownership() {
        Ownership ownership = gained.getNow(null);
        if (ownership == null) {
            throw new IllegalStateException("lease " + config.lease() + ": it was not granted");
        }
        return ownership;
    }

    /** Releases the lease and waits for the store's response, as {@link Elector#close} does. Idempotent. */
    @Override
    public void close() {
        worker.done.complete(null);
        elector.close();
    }

    Elector elector() {
        return elector;
    }

    /** Waits until the attempt is {@linkplain #decided decided}. */
    void await() throws InterruptedException {
        try {
            awaitDecision();
        } catch (InterruptedException e) {
            elector.stop();
            throw e;
        }
    }

    /** Completes when the lease is gained, or the attempt has ended without it. */
    CompletionStage<?> decided() {
        return gained;
    }

    /**
     * Stops the elector if it is still waiting. Other states end by themselves, and a recovery from data loss must
     * finish, or no later attempt could succeed.
     */
    void stopIfWaiting() {
        if (elector.status().state() == ElectorState.WAITING) {
            elector.stop();
        }
    }

    /**
     * Returns how much longer a restarted store will refuse the lease, or zero if the attempt was refused for another
     * reason.
     */
    Duration remainingRestartWait() {
        Lease refused = elector.status().lastLease();
        return refused != null && FailoverWait.Cause.RESTART.delays(refused) ? refused.remaining() : Duration.ZERO;
    }

    /** Returns whether the attempt was granted an epoch that had been used before. */
    boolean foundDataLoss() {
        return gained.getNow(null) == null && elector.status().regression() != null;
    }

    /**
     * Returns whether the decided attempt gained the lease; false if another holds it.
     *
     * @throws LeaseStoreException if that could not be found out
     */
    boolean wasGranted() {
        if (gained.getNow(null) != null) {
            return true;
        }
        ElectorStatus status = elector.status();
        if (status.lastLease() != null && !status.lastLease().isFree()) {
            return false;
        }
        String reason = status.trouble();
        if (status.regression() != null) {
            reason = status.regression().message();
        }
        throw new LeaseStoreException("lease " + config.lease() + ": could not be taken: "
                + (reason == null
                        ? "the store or the fence did not answer in time, or the lease manager was closed"
                        : reason));
    }

    /**
     * Runs a task on this thread, and interrupts it if the ownership ends first. A hand-over then waits for
     * {@link #close}.
     */
    <E extends Exception> void run(ExclusiveTask<E> task) throws E {
        Ownership ownership = ownership();
        worker.enter();
        ownership.setInterrupt(worker::interrupt);
        try {
            ownership.require(Duration.ZERO);
            task.run(ownership);
        } catch (StaleEpochException e) {
            ownership.markFenced(e);
            throw e;
        } finally {
            worker.exit();
        }
    }

    private void awaitDecision() throws InterruptedException {
        while (true) {
            try {
                gained.get(config.ttl().toNanos(), TimeUnit.NANOSECONDS);
                return;
            } catch (TimeoutException e) {
                stopIfWaiting();
            } catch (ExecutionException e) {
                throw new IllegalStateException("lease " + config.lease() + ": the attempt failed", e);
            }
        }
    }

    private static final class OneAttempt extends ElectorRules {
        private final EpochCache epochs;

        OneAttempt(ElectorConfig config, EpochCache epochs, RandomGenerator random) {
            super(config, random);
            this.epochs = epochs;
        }

        @Override
        Epoch highestSeen() {
            return epochs.highest(config().lease());
        }

        @Override
        void observe(Epoch epoch) {
            epochs.observe(config().lease(), epoch);
        }

        @Override
        boolean triesOnce() {
            return true;
        }
    }

    /** The caller's thread while it runs a task. */
    private static final class Worker {
        /**
         * Completes when the lock is closed. That is after the task's end, which the caller may still have to record.
         */
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private volatile boolean entered;
        // Guarded by this.
        private @Nullable Thread thread;
        private boolean interrupted;

        synchronized void enter() {
            thread = Thread.currentThread();
            entered = true;
        }

        /**
         * Marks the task as finished. If we interrupted the task, clears the flag so that it does not affect the
         * caller.
         */
        synchronized void exit() {
            thread = null;
            if (interrupted) {
                Thread.interrupted();
            }
        }

        synchronized void interrupt() {
            if (thread != null) {
                interrupted = true;
                thread.interrupt();
            }
        }

        void interruptAndAwait() {
            if (entered) {
                interrupt();
                done.join();
            }
        }
    }
}
