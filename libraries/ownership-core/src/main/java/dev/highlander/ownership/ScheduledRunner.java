package dev.highlander.ownership;

import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The blocking side of a {@link RunAttempt}: waits for its decision, runs the task on the caller's thread, and records the end. */
final class ScheduledRunner {
    private static final int DEEPEST_CAUSE = 16;
    /** A process that is shutting down, or cut off from the store, waits no longer than this to say that it has not crashed. */
    private static final Duration SURVIVAL_TIMEOUT = Duration.ofSeconds(1);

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
                boolean abandoned = has(e, InterruptedException.class::isInstance, 0)
                        || (attempt.repeatsAbandoned() && has(e, ScheduledRunner::isConnectionLoss, 0));
                end(attempt, lock.ownership(), abandoned, false);
                throw e;
            }
            end(attempt, lock.ownership(), false, true);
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

    /** A run that lost its lease or was interrupted has no end on record, and so counts as abandoned. One that resigned counts as hung. */
    private void end(RunAttempt attempt, Ownership ownership, boolean abandoned, boolean succeeded) {
        boolean interrupted = Thread.interrupted();
        try {
            if (!abandoned && !interrupted && ownership.isHeld()) {
                attempt.recordEnd(succeeded).toCompletableFuture().get(ownership.remaining().toNanos(),
                        TimeUnit.NANOSECONDS);
            } else if (attempt.repeatsAbandoned() && !ownership.hasResigned()) {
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

    /** SQL state 08 is a connection failure, and 57P01 to 57P03 are PostgreSQL's shutdown, crash and start. */
    private static boolean isConnectionLoss(Throwable failure) {
        return failure instanceof SQLRecoverableException || failure instanceof SQLTransientConnectionException
                || (failure instanceof SQLException sql
                        && String.valueOf(sql.getSQLState()).matches("08...|57P0[123]"));
    }

    /** Whether a failure, one of its causes or something that they suppressed is of a kind. */
    private static boolean has(@Nullable Throwable failure, Predicate<Throwable> kind, int depth) {
        return failure != null && depth < DEEPEST_CAUSE && (kind.test(failure)
                || Arrays.stream(failure.getSuppressed()).anyMatch(kind) || has(failure.getCause(), kind, depth + 1));
    }
}
