package dev.highlander.sharding.worker;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a worker's tasks: concurrently, but one at a time per key, and only while the {@link Tenure} allows it. A failed
 * task is retried with backoff, and becomes a dead letter after its last attempt. Repeats and dead letters yield to new
 * work.
 */
final class TaskRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TaskRunner.class);
    private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);
    private static final int MAX_THREADS = 10_000;
    /** From 100 ms to a minute, because an immediate retry of a command or HTTP call usually fails again. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), 2, Duration.ofMinutes(1), 0.2);

    private final Tenure tenure;
    private final Claims claims;
    private final Processor processor;
    private final Processing processing;
    private final String shard;
    private final String leasePrefix;
    private final TimeSource time;
    private final InstantSource clock;
    private final LoadMeter load;
    private final Optional<Batches> batches;
    private final Controller<Key> controller;
    private final Failures failures;
    private final CrashJournal journal;
    private final WaitingKeys waiting = new WaitingKeys();
    /** When the backoff of each key between attempts ends, in monotonic nanoseconds. */
    private final Map<Key, Long> retryAt = new ConcurrentHashMap<>();
    /** A task takes one permit, and a suspect of a crash all of them. */
    private final Semaphore isolation = new Semaphore(MAX_THREADS, true);
    private final ProcessedVersions marks = new ProcessedVersions();
    private final LongAdder processed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile Optional<KeySource> source = Optional.empty();

    record Counts(long processed, long failed, int queued) {}

    /**
     * Creates the runner without starting it.
     *
     * @param shard the shard's name
     * @param configUid the config's UID, which is part of the tasks' lease names
     */
    TaskRunner(Tenure tenure, Claims claims, Failures failures, CrashJournal journal, Processor processor,
            Processing processing, String shard, String configUid,
            TimeSource time,
            InstantSource clock) {
        this.shard = shard;
        this.tenure = tenure;
        this.claims = claims;
        this.failures = failures;
        this.journal = journal;
        this.processor = Processors.isBuiltIn(processor) ? processor : new PlatformThreadProcessor(processor);
        this.processing = processing;
        this.leasePrefix = "shard.io/" + configUid + "/";
        this.time = time;
        this.clock = clock;
        this.load = new LoadMeter(processing.concurrency(), time::nanos);
        this.batches = processing.batch() == 1
                ? Optional.empty()
                : Optional.of(new Batches(this.processor, processing, load, time));
        // One thread blocks for each task of the running batches, and of the batch that is filling.
        int threads = processing.batch() == 1
                ? processing.concurrency()
                : Math.min(MAX_THREADS, (processing.concurrency() + 1) * processing.batch());
        this.controller = Controller.named("shard").<Key>reconciler(this::work).workers(threads)
                .lowPriority(key -> !isNewWork(key)).time(time).build();
    }

    /** Starts the worker threads. Keys may be offered before. */
    void start(KeySource keys) {
        source = Optional.of(keys);
        controller.start();
    }

    /** Enqueues the key of an object that was created or changed. */
    void offer(Key key) {
        waiting.offered(key, true, clock.millis());
        controller.enqueue(key);
    }

    /** Enqueues the key of an object that may have been processed or given up before. */
    void offerRepeat(Key key) {
        waiting.offered(key, false, clock.millis());
        controller.enqueue(key);
    }

    /** False also if no task would start, because such a turn would enlarge the share of repeats. */
    private boolean isNewWork(Key key) {
        GenericKubernetesResource object = source.map(keys -> keys.get(key)).orElse(null);
        if (object == null || !waiting.hasChanged(key)) {
            return false;
        }
        Failure failure = failures.get(key);
        if (failure == null || !failure.appliesTo(object)) {
            return true;
        }
        return !failure.dead() && !remainingBackoff(failure).isPositive();
    }

    private Duration remainingBackoff(Failure history) {
        Long due = history.attempts() == 0 ? null : retryAt.get(history.key());
        return due == null ? Duration.ZERO : Duration.ofNanos(due - time.nanos());
    }

    /** Takes the tasks that may no longer start out of the batches that wait, so that their slots can move. */
    void withdrawUnstarted() {
        batches.ifPresent(Batches::withdrawUnstarted);
    }

    private Outcome work(Key key) throws InterruptedException {
        long offers = waiting.offers(key);
        boolean alone = mustRunAlone(key);
        int permits = alone ? MAX_THREADS : 1;
        if (!alone) {
            isolation.acquire();
        } else if (!isolation.tryAcquire(permits, processing.timeout().toMillis(), TimeUnit.MILLISECONDS)) {
            // A task ignores its timeout. The others must not wait behind this one for ever.
            return Outcome.again(processing.timeout());
        }
        try {
            Outcome outcome = workIfOwned(key, alone);
            Failure failure = failures.get(key);
            if (outcome instanceof Outcome.Done || (failure != null && failure.dead())) {
                waiting.settled(key, offers);
                retryAt.remove(key);
            }
            return outcome;
        } finally {
            isolation.release(permits);
        }
    }

    private boolean mustRunAlone(Key key) {
        Failure failure = failures.get(key);
        return failure != null && failure.suspected() && !failure.dead();
    }

    private Outcome workIfOwned(Key key, boolean alone) {
        KeySource keys = source.orElseThrow();
        GenericKubernetesResource object = keys.get(key);
        if (object == null) {
            return skip(key, Outcome.done());
        }
        int slot = keys.slotOf(object);
        Optional<Permit> asked = tenure.enter(slot);
        if (asked.isEmpty()) {
            // If the slot has moved, the key is emitted again when it returns. If it is still assigned here, the lease
            // could not be renewed, so retry.
            return skip(key, tenure.owned().contains(slot) ? Outcome.again(RECHECK_DELAY) : Outcome.done());
        }
        boolean claimed = false;
        // Processed versions and failures move with their slot, so they are complete only under its permit.
        try (Permit permit = asked.get()) {
            if (marks.isDone(object.getMetadata())) {
                failures.remove(key);
                return skip(key, Outcome.done());
            }
            Failure known = failures.get(key);
            Failure history = Failure.of(key, object, slot, known);
            if (known != null && !known.equals(history)) {
                failures.put(history);
            }
            if (history.dead() && untilRetry(history, object).map(Duration::isPositive).orElse(true)) {
                return skip(key, atRetry(history, object));
            }
            Duration backoff = remainingBackoff(history);
            if (backoff.isPositive()) {
                return skip(key, Outcome.again(backoff));
            }
            if (history.suspected() && !alone) {
                return Outcome.again(Duration.ZERO);
            }
            claimed = claims.tryClaim(object);
            if (!claimed) {
                return Outcome.again(RECHECK_DELAY);
            }
            return journal.records(history)
                    ? recordedAttempt(key, object, permit, history)
                    : attempt(key, object, permit, history);
        } finally {
            // After the permit, which clears an interrupt that would fail this request.
            if (claimed) {
                claims.release(object);
            }
        }
    }

    /** Ends a turn that starts no task, and so does not count towards the share of repeats. */
    private Outcome skip(Key key, Outcome outcome) {
        controller.passTurn(key);
        return outcome;
    }

    private Optional<Duration> untilRetry(Failure deadLetter, GenericKubernetesResource object) {
        return deadLetter.retryDelay(object.getMetadata(), processing.resyncPeriod())
                .map(delay -> delay.minusMillis(clock.millis() - deadLetter.atMillis()));
    }

    private Outcome atRetry(Failure deadLetter, GenericKubernetesResource object) {
        return untilRetry(deadLetter, object).map(left -> Outcome.again(left.isPositive() ? left : Duration.ZERO))
                .orElse(Outcome.done());
    }

    private Outcome recordedAttempt(Key key, GenericKubernetesResource object, Permit permit, Failure history) {
        try {
            journal.begin(key, history.crashed(processing.attempts(), clock.millis()), history.suspected());
            // The write may have outlasted the lease.
            return tenure.admits(permit.slot()) ? attempt(key, object, permit, history) : Outcome.again(RECHECK_DELAY);
        } finally {
            journal.end(key, history.suspected());
        }
    }

    /** Makes one attempt to process an object. */
    private Outcome attempt(Key key, GenericKubernetesResource object, Permit permit, Failure history) {
        Task task = new Task(object, LeaseName.of(leasePrefix + permit.slot()), permit.epoch(), shard,
                history.attempts() + 1, processing.timeout());
        try {
            if (batches.isEmpty()) {
                processAlone(task, permit);
            } else if (!batches.get().process(task, () -> tenure.admits(permit.slot()))) {
                return Outcome.again(RECHECK_DELAY);
            }
            failures.remove(key);
            marks.done(object.getMetadata(), permit.slot());
            processed.increment();
            return Outcome.done();
        } catch (Exception | Error e) {
            failed.increment();
            if (!tenure.remaining().isPositive()) {
                log.debug("key={} was interrupted by the end of the lease, which costs it no attempt", key.name(), e);
                return Outcome.again(RECHECK_DELAY);
            }
            return failed(object, history, e);
        }
    }

    private void processAlone(Task task, Permit permit) throws Exception {
        TimeSource.Cancellable late = time.after(processing.timeout(), permit::interrupt);
        load.add(1);
        try {
            processor.process(task);
        } finally {
            load.add(-1);
            late.cancel();
        }
    }

    private Outcome failed(GenericKubernetesResource object, Failure history, Throwable error) {
        Failure failure = history.failed(describe(error), processing.attempts(), clock.millis());
        if (failure.dead()) {
            GenericKubernetesResource latest = source.orElseThrow().getLatest(failure.key());
            failure = failure.seen(object.getMetadata(), (latest == null ? object : latest).getMetadata());
        }
        failures.put(failure);
        log.debug("key={} attempt={} failed: {}", failure.name(), failure.attempts(), failure.reason());
        if (!failure.dead()) {
            Duration delay = BACKOFF.delay(failure.attempts(), ThreadLocalRandom.current().nextDouble());
            retryAt.put(failure.key(), time.nanos() + delay.toNanos());
            return Outcome.again(delay);
        }
        if (!history.dead()) {
            log.warn("key={} is a dead letter after {} attempts: {}", failure.name(), failure.attempts(),
                    failure.reason());
        }
        return atRetry(failure, object);
    }

    private String describe(Throwable error) {
        if (error instanceof InterruptedException) {
            return "took longer than " + processing.timeout().toMillis() + " ms";
        }
        return error.getMessage() == null || error instanceof Error ? error.toString() : error.getMessage();
    }

    /** See {@link Membership.Following#retry}. */
    int retry(String key) {
        List<Key> retried = failures.retry(key);
        retried.forEach(this::offerRepeat);
        return retried.size();
    }

    /** Returns the longest-waiting object in the given slots. */
    Optional<WaitingObject> oldestWaiting(SlotSet slots) {
        return waiting.oldest(source.orElseThrow(), slots);
    }

    /** Returns the fraction of the capacity used since the last call. */
    double load() {
        return load.read();
    }

    Counts counts() {
        return new Counts(processed.sum(), failed.sum(), controller.metrics().ready());
    }

    ProcessedVersions marks() {
        return marks;
    }

    @Override
    public void close() {
        controller.close();
        processor.close();
    }
}
