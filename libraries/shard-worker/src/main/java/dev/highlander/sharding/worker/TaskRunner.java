package dev.highlander.sharding.worker;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a worker's tasks: concurrently, but one at a time per key, and only while the {@link Tenure} allows it.
 * {@link FairQueue} decides which key is next, {@link CrashIsolation} whether its task must run alone, and
 * {@link Retries} what follows a failure.
 */
final class TaskRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TaskRunner.class);
    private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);
    private static final int MAX_THREADS = 10_000;

    private final Tenure tenure;
    private final Claims claims;
    private final Processor processor;
    private final Processing processing;
    private final String shard;
    private final String leasePrefix;
    private final TimeSource time;
    private final LoadMeter load;
    private final Optional<Batches> batches;
    private final FairQueue queue;
    private final CrashIsolation isolation;
    private final Retries retries;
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
        this.processor = Processors.isBuiltIn(processor) ? processor : new PlatformThreadProcessor(processor);
        this.processing = processing;
        this.leasePrefix = "shard.io/" + configUid + "/";
        this.time = time;
        this.load = new LoadMeter(processing.concurrency(), time::nanos);
        this.batches = processing.batch() == 1
                ? Optional.empty()
                : Optional.of(new Batches(this.processor, processing, load, time));
        // One thread blocks for each task of the running batches, and of the batch that is filling.
        int threads = processing.batch() == 1
                ? processing.concurrency()
                : Math.min(MAX_THREADS, (processing.concurrency() + 1) * processing.batch());
        this.retries = new Retries(failures, processing, time, clock);
        this.isolation = new CrashIsolation(failures, journal, processing, MAX_THREADS, clock);
        this.queue = new FairQueue(this::work, threads, this::findObject, retries, time, clock);
    }

    /** Starts the worker threads. Keys may be offered before. */
    void start(KeySource keys) {
        source = Optional.of(keys);
        queue.start();
    }

    /** Enqueues the key of an object that was created or changed. */
    void offer(Key key) {
        queue.offer(key);
    }

    /** Enqueues the key of an object that may have been processed or given up before. */
    void offerRepeat(Key key) {
        queue.offerRepeat(key);
    }

    /** Takes the tasks that may no longer start out of the batches that wait, so that their slots can move. */
    void withdrawUnstarted() {
        batches.ifPresent(Batches::withdrawUnstarted);
    }

    private @Nullable GenericKubernetesResource findObject(Key key) {
        KeySource keys = source.orElse(null);
        return keys == null ? null : keys.get(key);
    }

    private Outcome work(Key key) throws InterruptedException {
        long offers = queue.countOffers(key);
        boolean alone = isolation.mustRunAlone(key);
        if (!isolation.acquire(alone)) {
            // A task ignores its timeout. The others must not wait behind this one for ever.
            return Outcome.again(processing.timeout());
        }
        try {
            Outcome outcome = workIfOwned(key, alone);
            if (retries.isDeadLetter(key) || outcome instanceof Outcome.Done) {
                queue.settle(key, offers);
                retries.clearBackoff(key);
            }
            return outcome;
        } finally {
            isolation.release(alone);
        }
    }

    private Outcome workIfOwned(Key key, boolean alone) {
        KeySource keys = source.orElseThrow();
        GenericKubernetesResource object = keys.get(key);
        if (object == null) {
            return skip(key, Outcome.done());
        }
        int slot = keys.slotOf(object);
        Optional<Permit> granted = tenure.enter(slot);
        if (granted.isEmpty()) {
            // If the slot has moved, the key is emitted again when it returns. If it is still assigned here, the lease
            // could not be renewed, so retry.
            boolean stillAssigned = tenure.owned().contains(slot);
            return skip(key, stillAssigned ? Outcome.again(RECHECK_DELAY) : Outcome.done());
        }
        boolean claimed = false;
        // Processed versions and failures move with their slot, so they are complete only under its permit.
        try (Permit permit = granted.get()) {
            if (marks.isDone(object.getMetadata())) {
                retries.clearFailures(key);
                return skip(key, Outcome.done());
            }
            Failure history = retries.refreshHistory(key, object, slot);
            Optional<Outcome> postponed = retries.postponeIfNotDue(history, object);
            if (postponed.isPresent()) {
                return skip(key, postponed.get());
            }
            if (history.suspected() && !alone) {
                return Outcome.again(Duration.ZERO);
            }
            claimed = claims.tryClaim(object);
            if (!claimed) {
                return Outcome.again(RECHECK_DELAY);
            }
            if (isolation.needsJournal(history)) {
                return attemptWithJournal(key, object, permit, history);
            }
            return attempt(key, object, permit, history);
        } finally {
            // After the permit, which clears an interrupt that would fail this request.
            if (claimed) {
                claims.release(object);
            }
        }
    }

    /** Ends a turn that starts no task, and so does not count towards the share of repeats. */
    private Outcome skip(Key key, Outcome outcome) {
        queue.passTurn(key);
        return outcome;
    }

    private Outcome attemptWithJournal(Key key, GenericKubernetesResource object, Permit permit, Failure history) {
        try {
            isolation.recordStart(key, history);
            // The write may have outlasted the lease.
            if (!tenure.admits(permit.slot())) {
                return Outcome.again(RECHECK_DELAY);
            }
            return attempt(key, object, permit, history);
        } finally {
            isolation.recordEnd(key, history);
        }
    }

    /** Makes one attempt to process an object. */
    private Outcome attempt(Key key, GenericKubernetesResource object, Permit permit, Failure history) {
        LeaseName lease = LeaseName.of(leasePrefix + permit.slot());
        Task task = new Task(object, lease, permit.epoch(), shard, history.attempts() + 1, processing.timeout());
        try {
            if (batches.isEmpty()) {
                processUnbatched(task, permit);
            } else if (!batches.get().process(task, () -> tenure.admits(permit.slot()))) {
                return Outcome.again(RECHECK_DELAY);
            }
            retries.clearFailures(key);
            marks.done(object.getMetadata(), permit.slot());
            processed.increment();
            return Outcome.done();
        } catch (Exception | Error e) {
            failed.increment();
            if (!tenure.remaining().isPositive()) {
                log.debug("key={} was interrupted by the end of the lease, which costs it no attempt", key.name(), e);
                return Outcome.again(RECHECK_DELAY);
            }
            return retries.recordFailure(history, e, object, source.orElseThrow());
        }
    }

    private void processUnbatched(Task task, Permit permit) throws Exception {
        TimeSource.Cancellable timeout = time.after(processing.timeout(), permit::interrupt);
        load.add(1);
        try {
            processor.process(task);
        } finally {
            load.add(-1);
            timeout.cancel();
        }
    }

    /** See {@link Membership.Following#retry}. */
    int retry(String key) {
        List<Key> retried = retries.resetDeadLetters(key);
        retried.forEach(this::offerRepeat);
        return retried.size();
    }

    /** Returns the longest-waiting object in the given slots. */
    Optional<WaitingObject> oldestWaiting(SlotSet slots) {
        return queue.findOldest(source.orElseThrow(), slots);
    }

    /** Returns the fraction of the capacity used since the last call. */
    double load() {
        return load.read();
    }

    Counts counts() {
        return new Counts(processed.sum(), failed.sum(), queue.countReady());
    }

    ProcessedVersions marks() {
        return marks;
    }

    @Override
    public void close() {
        queue.close();
        processor.close();
    }
}
