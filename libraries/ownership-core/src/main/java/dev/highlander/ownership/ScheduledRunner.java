package dev.highlander.ownership;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/** The blocking side of a {@link RunAttempt}: waits for its decision, runs the task on the caller's thread, and records the end. */
final class ScheduledRunner {
    private static final int DEEPEST_CAUSE = 16;

    private final Logger log;
    private final Set<CompletableFuture<RunAttempt.Decision>> undecided = ConcurrentHashMap.newKeySet();

    ScheduledRunner(Logger log) {
        this.log = log;
    }

    <E extends Exception> RunOutcome run(RunAttempt attempt, ExclusiveTask<E> task) throws E, InterruptedException {
        RunAttempt.Decision decision = await(attempt.start());
        LeaseLock granted = decision.lock();
        if (granted == null) {
            return decision.outcome();
        }
        try (LeaseLock lock = granted) {
            try {
                lock.run(task);
            } catch (Exception | Error e) {
                if (!isInterruption(e)) {
                    recordEnd(attempt, lock.ownership(), false);
                }
                throw e;
            }
            recordEnd(attempt, lock.ownership(), true);
            return RunOutcome.RAN;
        }
    }

    /** Fails the calls that still wait for a decision. */
    void close() {
        undecided.forEach(decision -> decision
                .completeExceptionally(new IllegalStateException("the ownerships were closed before the run started")));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    private RunAttempt.Decision await(CompletableFuture<RunAttempt.Decision> decision) throws InterruptedException {
        undecided.add(decision);
        try {
            return decision.get();
        } catch (InterruptedException e) {
            if (decision.cancel(false) || decision.isCompletedExceptionally()) {
                throw e;
            }
            // The start may be recorded already, so the task must see the interrupt instead.
            Thread.currentThread().interrupt();
            return decision.join();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IllegalStateException closed
                    ? new IllegalStateException(closed.getMessage(), closed)
                    : new LeaseStoreException(String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()), e);
        } finally {
            undecided.remove(decision);
        }
    }

    /** A run that lost its lease or was interrupted has no end on record, and so counts as abandoned. */
    private void recordEnd(RunAttempt attempt, Ownership ownership, boolean succeeded) {
        if (!ownership.isHeld() || Thread.currentThread().isInterrupted()) {
            return;
        }
        Duration timeout = ownership.remaining();
        try {
            attempt.recordEnd(succeeded).toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("lease={} epoch={} event=run-end-not-recorded", ownership.lease(), ownership.epoch(), e);
        }
    }

    private static boolean isInterruption(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++, cause = cause.getCause()) {
            if (cause instanceof InterruptedException) {
                return true;
            }
        }
        return false;
    }
}
