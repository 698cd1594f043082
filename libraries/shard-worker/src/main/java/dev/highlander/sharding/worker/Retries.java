package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a failed task runs again. It is retried with backoff, and becomes a dead letter after its last attempt.
 * Thread-safe.
 */
final class Retries {
    /** All messages about tasks share one logger. */
    private static final Logger log = LoggerFactory.getLogger(TaskRunner.class);
    /** From 100 ms to a minute, because an immediate retry of a command or HTTP call usually fails again. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), 2, Duration.ofMinutes(1), 0.2);

    private final Failures failures;
    private final Processing processing;
    private final TimeSource time;
    private final InstantSource clock;
    /** When the backoff of each key between attempts ends, in monotonic nanoseconds. */
    private final Map<Key, Long> retryAt = new ConcurrentHashMap<>();

    Retries(Failures failures, Processing processing, TimeSource time, InstantSource clock) {
        this.failures = failures;
        this.processing = processing;
        this.time = time;
        this.clock = clock;
    }

    /** Returns the failed attempts at the object's current version, and updates a stored history that differs. */
    Failure refreshHistory(Key key, GenericKubernetesResource object, int slot) {
        Failure stored = failures.get(key);
        Failure history = Failure.of(key, object, slot, stored);
        if (stored != null && !stored.equals(history)) {
            failures.put(history);
        }
        return history;
    }

    /** Returns when to look at the object again; empty if an attempt may start now. */
    Optional<Outcome> postponeIfNotDue(Failure history, GenericKubernetesResource object) {
        if (history.dead()) {
            Optional<Duration> remaining = timeUntilRetry(history, object);
            if (remaining.isEmpty() || remaining.get().isPositive()) {
                return Optional.of(scheduleDeadLetter(history, object));
            }
        }
        Duration backoff = remainingBackoff(history);
        return backoff.isPositive() ? Optional.of(Outcome.again(backoff)) : Optional.empty();
    }

    /** Counts a failed attempt, and returns when to make the next. */
    Outcome recordFailure(Failure history, Throwable error, GenericKubernetesResource object, KeySource keys) {
        Failure failure = history.failed(describe(error), processing.attempts(), clock.millis());
        if (failure.dead()) {
            GenericKubernetesResource latest = Objects.requireNonNullElse(keys.getLatest(failure.key()), object);
            failure = failure.seen(object.getMetadata(), latest.getMetadata());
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
        return scheduleDeadLetter(failure, object);
    }

    boolean isDeadLetter(Key key) {
        Failure failure = failures.get(key);
        return failure != null && failure.dead();
    }

    /** Whether the object's current version is a dead letter, or waits for its next attempt. */
    boolean isDeadOrBackingOff(Key key, GenericKubernetesResource object) {
        Failure failure = failures.get(key);
        if (failure == null || !failure.appliesTo(object)) {
            return false;
        }
        return failure.dead() || remainingBackoff(failure).isPositive();
    }

    void clearFailures(Key key) {
        failures.remove(key);
    }

    void clearBackoff(Key key) {
        retryAt.remove(key);
    }

    /** See {@link Failures#retry}. */
    List<Key> resetDeadLetters(String key) {
        return failures.retry(key);
    }

    private Duration remainingBackoff(Failure history) {
        Long due = history.attempts() == 0 ? null : retryAt.get(history.key());
        return due == null ? Duration.ZERO : Duration.ofNanos(due - time.nanos());
    }

    private Outcome scheduleDeadLetter(Failure deadLetter, GenericKubernetesResource object) {
        Duration remaining = timeUntilRetry(deadLetter, object).orElse(null);
        if (remaining == null) {
            return Outcome.done();
        }
        return Outcome.again(remaining.isPositive() ? remaining : Duration.ZERO);
    }

    /** Empty if the dead letter is not retried. */
    private Optional<Duration> timeUntilRetry(Failure deadLetter, GenericKubernetesResource object) {
        Optional<Duration> delay = deadLetter.retryDelay(object.getMetadata(), processing.resyncPeriod());
        if (delay.isEmpty()) {
            return Optional.empty();
        }
        long elapsedMillis = clock.millis() - deadLetter.atMillis();
        return Optional.of(delay.get().minusMillis(elapsedMillis));
    }

    private String describe(Throwable error) {
        if (error instanceof InterruptedException) {
            return "took longer than " + processing.timeout().toMillis() + " ms";
        }
        return error.getMessage() == null || error instanceof Error ? error.toString() : error.getMessage();
    }
}
