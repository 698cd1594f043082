package dev.highlander.reconcile;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A deduplicating work queue with delayed adds, like client-go's. Thread-safe; adding never blocks.
 * <ul>
 * <li>Only one worker processes a key at a time: it is not handed out again before {@link #done}.
 * <li>A key is queued at most once, so the queue is bounded by the number of distinct keys.
 * <li>A key that is added while being processed goes to the back of the queue afterwards, so no change is missed and no
 *     key starves another.
 * <li>A delayed add never postpones a key that is already queued or due earlier.
 * </ul>
 *
 * @param <K> the key type, a value with {@code equals}
 */
public final class WorkQueue<K> implements AutoCloseable {
    private final TimeSource time;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // The fields below are guarded by the lock.
    private final WorkQueueState<K> queue;
    private boolean closed;
    private TimeSource.@Nullable Cancellable timer;
    private long timerDue;
    private long adds;
    private long retries;
    private long taken;
    private long waitedNanos;
    private long longestWaitNanos;

    /** Creates an empty queue that measures delays with the given clock. */
    public WorkQueue(TimeSource time) {
        this(time, ignored -> false);
    }

    /** See {@link Controller.Builder#lowPriority}. */
    WorkQueue(TimeSource time, Predicate<? super K> isLowPriority) {
        this.time = time;
        this.queue = new WorkQueueState<>(time.nanos(), isLowPriority);
    }

    /**
     * A snapshot of the queue's gauges and counters.
     *
     * @param ready keys waiting for a worker (the queue depth)
     * @param inHand keys being processed
     * @param delayed keys with a pending delayed add
     * @param adds total adds, excluding duplicates
     * @param retries total adds after a failure
     * @param taken total keys handed to workers
     * @param waited the total time that those keys waited for a worker
     * @param longestWait the longest such wait
     */
    public record Metrics(int ready, int inHand, int delayed, long adds, long retries, long taken, Duration waited,
            Duration longestWait) {}

    /** Adds a key. Does nothing once the queue is closed. */
    public void add(K key) {
        lock.lock();
        try {
            if (!closed && queue.add(key, time.nanos())) {
                adds++;
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Adds a key after {@code delay}, or at once if it is not positive. Does nothing once the queue is closed. */
    public void addAfter(K key, Duration delay) {
        if (!delay.isPositive()) {
            add(key);
            return;
        }
        lock.lock();
        try {
            if (!closed && queue.addAt(key, time.nanos() + nanosOf(delay))) {
                setTimer();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #addAfter}, but also counts a retry in the metrics. */
    public void retryAfter(K key, Duration delay) {
        lock.lock();
        try {
            retries++;
        } finally {
            lock.unlock();
        }
        addAfter(key, delay);
    }

    /**
     * Blocks until a key is ready and takes it. The caller must then call {@link #done} exactly once.
     *
     * @return the key, or null once the queue is closed, even if keys remain
     */
    public @Nullable K take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!closed) {
                K key = poll();
                if (key != null) {
                    return key;
                }
                changed.await();
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Takes the next key like {@link #take}, or returns null when none is ready. */
    public @Nullable K poll() {
        lock.lock();
        try {
            if (closed) {
                return null;
            }
            long now = time.nanos();
            // Check for due keys here too, in case the timer thread is late.
            adds += queue.addDue(now);
            WorkQueueState.Taken<K> next = queue.take(now);
            if (next == null) {
                return null;
            }
            taken++;
            waitedNanos += next.waitedNanos();
            longestWaitNanos = Math.max(longestWaitNanos, next.waitedNanos());
            return next.key();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Marks a taken key as processed.
     *
     * @throws IllegalStateException if the key is not being processed
     */
    public void done(K key) {
        lock.lock();
        try {
            queue.done(key);
            if (queue.ready() > 0) {
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** See {@link Controller#passTurn}. */
    void passTurn(K key) {
        lock.lock();
        try {
            queue.passTurn(key);
        } finally {
            lock.unlock();
        }
    }

    /** Returns a snapshot of the metrics. */
    public Metrics metrics() {
        lock.lock();
        try {
            return new Metrics(queue.ready(), queue.inHand(), queue.alarms(), adds, retries, taken,
                    Duration.ofNanos(waitedNanos),
                    Duration.ofNanos(longestWaitNanos));
        } finally {
            lock.unlock();
        }
    }

    /** Stops handing out keys and wakes all threads blocked in {@link #take}. Idempotent. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            if (timer != null) {
                timer.cancel();
                timer = null;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Sets the single timer to the earliest alarm. Called with the lock held. */
    private void setTimer() {
        OptionalLong next = queue.nextAlarm();
        if (next.isEmpty() || (timer != null && timerDue - next.getAsLong() <= 0)) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerDue = next.getAsLong();
        timer = time.after(Duration.ofNanos(Math.max(0, timerDue - time.nanos())), this::addDue);
    }

    private void addDue() {
        lock.lock();
        try {
            timer = null;
            if (closed) {
                return;
            }
            int added = queue.addDue(time.nanos());
            adds += added;
            for (int i = 0; i < added; i++) {
                changed.signal();
            }
            setTimer();
        } finally {
            lock.unlock();
        }
    }

    /** Caps a delay at a hundred years, so that it fits the clock's range. */
    private static long nanosOf(Duration delay) {
        Duration bound = Duration.ofDays(36_500);
        return delay.compareTo(bound) < 0 ? delay.toNanos() : bound.toNanos();
    }
}
