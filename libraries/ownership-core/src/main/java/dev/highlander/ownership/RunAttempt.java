package dev.highlander.ownership;

import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether this process runs one scheduled time. It never blocks, so a simulation can drive it.
 *
 * <ol>
 * <li>Read the {@link RunRecord}. If it is behind what this process saw earlier, the store has lost data: write that
 *     back first.
 * <li>If the time has been started, skip it without touching the lease, which another process may need for a later
 *     time.
 * <li>If a run holds the lease and renews it on time, skip. Any other holder is about to release the lease, start a run
 *     or expire: wait, and begin again.
 * <li>Take the lease, and read the record again under it.
 * <li>Before repeating an abandoned run, count its crashes ({@link RunRepeats}). At the limit, record it as failed
 *     instead.
 * <li>Record the start. The task starts only if the lease is still held after that, so every later holder reads the new
 *     record.
 * </ol>
 */
final class RunAttempt {
    private static final ExponentialBackoff BACKOFF = ExponentialBackoff.doubling(Duration.ofMillis(5),
            Duration.ofMillis(250));

    /**
     * The result of the attempt.
     *
     * @param lock held, with the start recorded, if the outcome is {@link RunOutcome#RAN}
     */
    record Decision(RunOutcome outcome, @Nullable LeaseLock lock) {}

    private final RunRecord.Names names;
    private final Instant scheduled;
    private final OptionalInt maxCrashes;
    private final ElectorConfig config;
    private final LeaseStore store;
    private final TimeSource time;
    private final Logger log;
    private final EpochCache cache;
    private final Supplier<LeaseLock> locks;
    private final CompletableFuture<Decision> decision = new CompletableFuture<>();
    // The steps run one after the other, though on different threads.
    private volatile long waitingSince;
    private volatile Duration delay = BACKOFF.initial();

    /**
     * Prepares an attempt.
     *
     * @param maxCrashes after how many an abandoned run is given up; empty if it is never repeated
     * @param locks begins a single try for the lease
     */
    RunAttempt(Instant scheduled, OptionalInt maxCrashes, ElectorConfig config, ElectorContext context,
            EpochCache cache,
            Supplier<LeaseLock> locks) {
        if (scheduled.toEpochMilli() <= 0) {
            throw new IllegalArgumentException("scheduled: " + scheduled + ", expected a time after 1970-01-01");
        }
        this.names = RunRecord.Names.of(config.lease().value());
        this.scheduled = scheduled;
        this.maxCrashes = maxCrashes;
        this.config = config;
        this.store = context.store();
        this.time = context.time();
        this.log = context.log();
        this.cache = cache;
        this.locks = locks;
    }

    /** Starts the attempt. Cancelling the returned future aborts it. */
    CompletableFuture<Decision> start() {
        waitingSince = time.nanos();
        look();
        return decision;
    }

    /** Records that the task has ended; to be called before the lease is released. */
    CompletionStage<List<LeaseAnswer>> recordEnd(boolean succeeded) {
        LeaseRequest.Advance end = names.recordEnd(scheduled, succeeded);
        cache.observe(end.lease(), end.atLeast());
        return store.submit(List.of(end));
    }

    /** Records that the run is abandoned by a process that goes on, which is no crash. */
    CompletionStage<List<LeaseAnswer>> recordSurvival(Epoch run) {
        return store.submit(List.of(RunRepeats.recordSurvival(names.lease(), run)));
    }

    boolean repeatsAbandoned() {
        return maxCrashes.isPresent();
    }

    Instant scheduled() {
        return scheduled;
    }

    private void look() {
        if (!decision.isDone()) {
            orFail(read().thenAccept(this::decide), null);
        }
    }

    private void decide(RunRecord record) {
        Optional<RunOutcome> settled = record.settled(scheduled, repeatsAbandoned());
        if (settled.isPresent()) {
            skip(settled.get());
        } else if (record.status() == LastRun.Status.RUNNING && isRenewedOnTime(record.lease())) {
            skip(RunOutcome.BUSY);
        } else if (record.lease().remaining().compareTo(Duration.ZERO) > 0) {
            awaitHolder();
        } else if (!decision.isDone()) {
            take();
        }
    }

    /** Allows a tenth of the interval for the renewal's way to the store. */
    private boolean isRenewedOnTime(Lease lease) {
        return lease.remaining().compareTo(config.ttl().minus(config.renewal().multipliedBy(11).dividedBy(10))) > 0;
    }

    /** A holder that outlasts a TTL without recording a run uses the lease as a plain lock. */
    private void awaitHolder() {
        if (time.since(waitingSince).compareTo(config.ttl().plus(config.renewal())) > 0) {
            skip(RunOutcome.BUSY);
        } else {
            time.after(nextDelay(), this::look);
        }
    }

    private void take() {
        LeaseLock lock = locks.get();
        TimeSource.Cancellable timeout = time.after(config.ttl(), lock::stopIfWaiting);
        orFail(lock.decided().thenRun(() -> {
            timeout.cancel();
            if (lock.foundDataLoss()) {
                // The elector has waited out any holder that the store forgot, and has raised the epoch.
                waitingSince = time.nanos();
                look();
            } else if (lock.wasGranted()) {
                orFail(read().thenAccept(record -> decideUnder(lock, record)), lock);
            } else {
                awaitHolder();
            }
        }), lock);
    }

    private void decideUnder(LeaseLock lock, RunRecord record) {
        Ownership ownership = lock.ownership();
        Optional<RunOutcome> settled = record.settled(scheduled, repeatsAbandoned());
        if (settled.isPresent()) {
            lock.elector().stop().thenRun(() -> skip(settled.get()));
        } else if (decision.isDone() || !ownership.isHeld() || !ownership.epoch().isAfter(record.runEpoch())) {
            // In the last case another process has restored a higher epoch after a data loss, which the next try knows.
            lock.elector().stop().thenRun(this::look);
        } else if (record.started().value() == scheduled.toEpochMilli()) {
            orFail(send(RunRepeats.read(names.lease())).thenAccept(
                    responses -> repeat(lock, RunRepeats.of(responses).count(scheduled, record.runEpoch()))), lock);
        } else {
            begin(lock, List.of());
        }
    }

    private void repeat(LeaseLock lock, int crashes) {
        if (crashes < maxCrashes.orElseThrow()) {
            begin(lock, List.of(RunRepeats.recordCrashes(names.lease(), scheduled, crashes)));
        } else if (lock.ownership().isHeld()) {
            orFail(send(List.of(names.recordEnd(scheduled, false))).thenRun(() -> {
                log.error(
                        "lease={} scheduled={} event=gave-up reason=\"{} runs for this time crashed, timed out or lost their connection\"",
                        names.lease(), scheduled, crashes);
                lock.elector().stop().thenRun(() -> skip(RunOutcome.GAVE_UP));
            }), lock);
        } else {
            lock.elector().stop().thenRun(this::look);
        }
    }

    private void begin(LeaseLock lock, List<LeaseRequest> alsoRecorded) {
        Epoch epoch = lock.ownership().epoch();
        List<LeaseRequest> start = new ArrayList<>(names.recordStart(scheduled, epoch));
        start.addAll(alsoRecorded);
        orFail(send(start).thenRun(() -> {
            cache.observe(names.started(), new Epoch(scheduled.toEpochMilli()));
            cache.observe(names.runEpoch(), epoch);
            if (!decision.complete(new Decision(RunOutcome.RAN, lock))) {
                lock.elector().stop();
            }
        }), lock);
    }

    private void skip(RunOutcome outcome) {
        decision.complete(new Decision(outcome, null));
    }

    private CompletionStage<RunRecord> read() {
        // Taken before the request: a store that keeps its data cannot respond with less.
        RunRecord earlier = RunRecord.cached(names, cache);
        return send(names.read()).thenApply(RunRecord::of).thenCompose(record -> {
            record.addTo(cache, names);
            List<LeaseRequest> repairs = record.repairs(earlier, names);
            return repairs.isEmpty()
                    ? CompletableFuture.completedStage(record)
                    : send(repairs).thenCompose(ignored -> read());
        });
    }

    /** Repeats requests that fail, which is harmless, for up to one TTL. */
    private CompletionStage<List<LeaseAnswer>> send(List<LeaseRequest> requests) {
        CompletableFuture<List<LeaseAnswer>> responses = new CompletableFuture<>();
        send(requests, responses, time.nanos());
        return responses;
    }

    private void send(List<LeaseRequest> requests, CompletableFuture<List<LeaseAnswer>> responses, long firstSent) {
        store.submit(requests).whenComplete((found, failure) -> {
            if (failure == null) {
                responses.complete(found);
            } else if (decision.isDone() || time.since(firstSent).compareTo(config.ttl()) >= 0) {
                responses.completeExceptionally(new LeaseStoreException("lease " + names.lease()
                        + ": cannot start the run for " + scheduled + ": " + cause(failure).getMessage(),
                        cause(failure)));
            } else {
                time.after(nextDelay(), () -> send(requests, responses, firstSent));
            }
        });
    }

    private Duration nextDelay() {
        Duration next = delay;
        delay = BACKOFF.after(next);
        return next;
    }

    private void orFail(CompletionStage<Void> step, @Nullable LeaseLock lock) {
        step.whenComplete((ignored, failure) -> {
            if (failure != null) {
                if (lock != null) {
                    lock.elector().stop();
                }
                decision.completeExceptionally(cause(failure));
            }
        });
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
