package dev.highlander.ownership;

import dev.highlander.ownership.internal.LruMap;
import dev.highlander.ownership.internal.RunFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a scheduled task for {@link LeaseManager#runOnce}. It waits until a {@link RunAttempt} has decided that this
 * process may run the task, runs it on the caller's thread, and records the result.
 */
final class ScheduledRunner {
    /** How often this process may abandon one scheduled time before it counts as a crash: the run itself may be the cause. */
    private static final int EXCUSED_RUNS = 3;
    private static final int REMEMBERED_TIMES = 1000;
    /** A process that is shutting down, or cut off from the store, waits no longer than this to say that it has not crashed. */
    private static final Duration SURVIVAL_TIMEOUT = Duration.ofSeconds(1);

    private record ScheduledTime(LeaseName lease, Instant time) {}

    private final Logger log;
    private final LruMap<ScheduledTime, Integer> abandonedRuns = new LruMap<>(REMEMBERED_TIMES);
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
                end(attempt, lock.ownership(), RunFailure.of(e));
                throw e;
            }
            end(attempt, lock.ownership(), null);
            return RunOutcome.RAN;
        }
    }

    /** Fails the calls that still wait for a decision. */
    void close() {
        undecided.forEach(decision -> decision
                .completeExceptionally(
                        new IllegalStateException("the lease manager was closed before the run started")));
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

    /**
     * A run that lost its lease or was interrupted has no end on record, and so counts as abandoned.
     *
     * @param failure null if the task returned
     */
    private void end(RunAttempt attempt, Ownership ownership, @Nullable RunFailure failure) {
        boolean abandoned = failure == RunFailure.SHUTDOWN || failure == RunFailure.INTERRUPT
                || (failure != null && failure.isConnectionLoss() && attempt.repeatsAbandoned());
        boolean interrupted = Thread.interrupted();
        try {
            if (!abandoned && !interrupted && ownership.isHeld()) {
                attempt.recordEnd(failure == null).toCompletableFuture().get(ownership.remaining().toNanos(),
                        TimeUnit.NANOSECONDS);
            } else if (attempt.repeatsAbandoned() && !countsAsCrash(attempt, ownership, failure)) {
                attempt.recordSurvival(ownership.epoch()).toCompletableFuture().get(SURVIVAL_TIMEOUT.toNanos(),
                        TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            interrupted = true;
        } catch (ExecutionException | TimeoutException e) {
            log.warn("lease={} epoch={} event=run-end-not-recorded", ownership.lease(), ownership.epoch(), e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A run that resigned has hung. A shutdown or a database that is down says nothing about the run, however often it happens. */
    private boolean countsAsCrash(RunAttempt attempt, Ownership ownership, @Nullable RunFailure failure) {
        if (ownership.hasResigned() || failure == RunFailure.SOCKET_TIMEOUT) {
            return true;
        }
        if (failure == RunFailure.SHUTDOWN || failure == RunFailure.DATABASE_UNREACHABLE) {
            return false;
        }
        ScheduledTime time = new ScheduledTime(ownership.lease(), attempt.scheduled());
        abandonedRuns.merge(time, 1, Integer::sum);
        return abandonedRuns.get(time).orElse(0) > EXCUSED_RUNS;
    }
}
