package dev.highlander.sharding.worker;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works on keys: many at once, never one key twice at once, each only while the tenure allows it. What fails is tried again after growing pauses; what fails
 * too often is given up until it changes.
 */
final class KeyWork implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KeyWork.class);
    private static final Duration UNTIL_PROVEN = Duration.ofSeconds(1);
    private static final int MOST_THREADS = 10_000;
    /** From 100 ms to a minute: what a command or a receiver refuses it will mostly refuse a moment later, too. */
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
    /** Only keys whose last try failed. */
    private final Map<Key, Failure> failures = new ConcurrentHashMap<>();
    private final Marks marks = new Marks();
    private final LongAdder processed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile Optional<KeySource> source = Optional.empty();

    /**
     * What a key's failures came to.
     *
     * @param version of the object that was tried
     * @param attempts how often
     * @param letter if it was given up
     */
    private record Failure(String version, int attempts, Optional<DeadLetter> letter) {}

    /** How much was done. */
    record Counts(long processed, long failed, int queued) {}

    /**
     * Work that has not begun.
     *
     * @param shard whose work it is
     * @param configUid the config's uid, of which the names of leases are made
     */
    KeyWork(Tenure tenure, Claims claims, Processor processor, Processing processing, String shard, String configUid,
            TimeSource time,
            InstantSource clock) {
        this.shard = shard;
        this.tenure = tenure;
        this.claims = claims;
        this.processor = processor;
        this.processing = processing;
        this.leasePrefix = "shard.io/" + configUid + "/";
        this.time = time;
        this.clock = clock;
        this.load = new LoadMeter(processing.concurrency(), time::nanos);
        this.batches = processing.batch() == 1
                ? Optional.empty()
                : Optional.of(new Batches(processor, processing, load, time));
        // A thread waits for each object of a batch, and as many again for those that gather meanwhile.
        int threads = processing.batch() == 1
                ? processing.concurrency()
                : Math.min(MOST_THREADS, (processing.concurrency() + 1) * processing.batch());
        this.controller = Controller.named("shard").<Key>reconciler(this::work).workers(threads).time(time).build();
    }

    /** Begins; keys may have been offered before. */
    void start(KeySource keys) {
        source = Optional.of(keys);
        controller.start();
    }

    /** A key is to be looked at. */
    void offer(Key key) {
        controller.enqueue(key);
    }

    private Outcome work(Key key) {
        KeySource keys = source.orElseThrow();
        GenericKubernetesResource object = keys.get(key);
        if (object == null) {
            failures.remove(key);
            return Outcome.done();
        }
        if (marks.isDone(object.getMetadata())) {
            return Outcome.done();
        }
        int slot = keys.slotOf(object);
        String version = Objects.requireNonNullElse(object.getMetadata().getResourceVersion(), "");
        Failure before = failures.get(key);
        if (before != null && !before.version().equals(version)) {
            failures.remove(key);
            before = null;
        }
        if (before != null && before.letter().isPresent()) {
            return Outcome.done();
        }
        Optional<Permit> asked = tenure.enter(slot);
        if (asked.isEmpty()) {
            failures.remove(key);
            // Another's by now; when it is gained again it is brought again. Or still this worker's, which can't reach the API server to prove it.
            return tenure.owned().contains(slot) ? Outcome.again(UNTIL_PROVEN) : Outcome.done();
        }
        boolean claimed = false;
        try (Permit permit = asked.get()) {
            claimed = claims.tryClaim(object);
            return claimed
                    ? attempt(key, object, permit,
                            new Failure(version, before == null ? 1 : before.attempts() + 1, Optional.empty()))
                    : Outcome.again(UNTIL_PROVEN);
        } finally {
            // After the permit, which clears an interrupt that would fail this request.
            if (claimed) {
                claims.release(object);
            }
        }
    }

    /**
     * Has the processor work on an object once.
     *
     * @param failure what is noted if that fails
     */
    private Outcome attempt(Key key, GenericKubernetesResource object, Permit permit, Failure failure) {
        try {
            Task task = new Task(object, LeaseName.of(leasePrefix + permit.slot()), permit.epoch(), shard,
                    failure.attempts(),
                    processing.timeout());
            process(task, permit);
            failures.remove(key);
            marks.done(object.getMetadata(), permit.slot());
            processed.increment();
            return Outcome.done();
        } catch (Exception | Error e) {
            failed.increment();
            return failed(key, failure, object, e);
        }
    }

    private void process(Task task, Permit permit) throws Exception {
        try {
            if (batches.isPresent()) {
                batches.get().process(task);
            } else {
                processAlone(task, permit);
            }
        } catch (InterruptedException e) {
            throw new InterruptedWork(tenure.owns(permit.slot())
                    ? "took longer than " + processing.timeout().toMillis() + " ms"
                    : "is not this worker's any more", e);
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

    /** Not an {@link InterruptedException}, for the thread itself is to go on. */
    private static final class InterruptedWork extends Exception {
        private static final long serialVersionUID = 1;

        InterruptedWork(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private Outcome failed(Key key, Failure failure, GenericKubernetesResource object, Throwable reason) {
        String why = reason.getMessage() == null || reason instanceof Error ? reason.toString() : reason.getMessage();
        log.debug("key={} attempt={} failed: {}", key.name(), failure.attempts(), why);
        if (failure.attempts() < processing.attempts()) {
            failures.put(key, failure);
            return Outcome.again(BACKOFF.delay(failure.attempts(), ThreadLocalRandom.current().nextDouble()));
        }
        log.warn("key={} failed {} attempts, and is not retried until it changes: {}", key.name(), failure.attempts(),
                why);
        DeadLetter letter = new DeadLetter(object.getKind() + "/" + key.name(), failure.attempts(), why,
                clock.instant().toString());
        failures.put(key, new Failure(failure.version(), failure.attempts(), Optional.of(letter)));
        return Outcome.done();
    }

    /** Keys that were given up, the latest first. */
    List<DeadLetter> deadLetters() {
        return failures.values().stream().flatMap(failure -> failure.letter().stream())
                .sorted(Comparator.comparing(DeadLetter::since).reversed()).limit(ShardInstanceStatus.SAMPLE).toList();
    }

    /** What is in use of the capacity since this was last asked. */
    double load() {
        return load.read();
    }

    Counts counts() {
        return new Counts(processed.sum(), failed.sum(), controller.metrics().ready());
    }

    /** What was done, for the next owner. */
    Marks marks() {
        return marks;
    }

    /**
     * Forgets what others own now.
     *
     * @param count how many keys are owned
     */
    void keep(SlotSet owned, int count) {
        marks.keep(owned, count);
        KeySource keys = source.orElseThrow();
        failures.keySet().removeIf(key -> {
            GenericKubernetesResource object = keys.get(key);
            return object == null || !owned.contains(keys.slotOf(object));
        });
    }

    @Override
    public void close() {
        controller.close();
        processor.close();
    }
}
