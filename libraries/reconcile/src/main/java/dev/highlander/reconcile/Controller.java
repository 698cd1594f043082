package dev.highlander.reconcile;

import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A work queue and the threads that pass its keys to a {@link Reconciler}.
 *
 * <p>A failed key is retried with a per-key backoff, which a success resets. Only the first failure, a change in the
 * type of failure, and the recovery are logged. A conflict (409) is retried in the same way, but logged at debug level.
 *
 * <pre>{@code
 * Controller<String> controller = Controller.named("sites").<String>reconciler(name -> {
 *     deploy(name);
 *     return Outcome.done();
 * }).workers(4).time(time).build();
 * controller.start();
 * controller.enqueue("shop");
 * }</pre>
 *
 * @param <K> the key type
 */
public final class Controller<K> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Controller.class);

    private static final String CONFLICT = "conflict";

    private final String name;
    private final Reconciler<K> reconciler;
    private final int workers;
    private final boolean platformThreads;
    private final Backoff backoff;
    private final DoubleSupplier chance;
    private final Duration patience;
    private final TimeSource time;
    private final WorkQueue<K> queue;
    /** Holds only the keys whose last reconciliation failed. */
    private final ConcurrentHashMap<K, Failing> failing = new ConcurrentHashMap<>();
    /** Guarded by this. */
    private final List<Thread> threads = new ArrayList<>();
    /** Guarded by this. */
    private boolean closed;

    private record Failing(int times, String type, long since) {}

    private Controller(Builder<K> builder, TimeSource time) {
        this.name = builder.name;
        this.reconciler = builder.reconciler;
        this.workers = builder.workers;
        this.platformThreads = builder.platformThreads;
        this.backoff = builder.backoff;
        this.chance = builder.chance;
        this.patience = builder.patience;
        this.time = time;
        this.queue = new WorkQueue<>(time, builder.isLowPriority);
    }

    /** Starts building a controller. The name appears in thread names and log lines. */
    public static Named named(String name) {
        return new Named(name);
    }

    /** Starts the workers. Keys may be added before. */
    public synchronized void start() {
        if (closed || !threads.isEmpty()) {
            throw new IllegalStateException("controller " + name + (closed ? " is closed" : " was started before"));
        }
        Thread.Builder builder = platformThreads ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
        for (int i = 0; i < workers; i++) {
            threads.add(builder.name(name + "-" + i).start(this::work));
        }
    }

    /** Adds the key to the work queue. */
    public void enqueue(K key) {
        queue.add(key);
    }

    /** The same after a delay, unless the key is due sooner. The changes that arrive meanwhile then share one reconciliation. */
    public void enqueueAfter(K key, Duration delay) {
        queue.addAfter(key, delay);
    }

    /**
     * Call this while reconciling a key that needs no work. If the key has {@linkplain Builder#lowPriority low
     * priority}, the next such key gets its turn.
     */
    public void passTurn(K key) {
        queue.passTurn(key);
    }

    /** Returns a snapshot of the work queue's metrics. */
    public WorkQueue.Metrics metrics() {
        return queue.metrics();
    }

    /** Returns the number of keys whose last reconciliation failed. */
    public int failing() {
        return failing.size();
    }

    /**
     * Reconciles the next ready key on the calling thread. For tests and simulations that control time and ordering.
     *
     * @return whether a key was ready
     */
    public boolean turn() {
        K key = queue.poll();
        if (key == null) {
            return false;
        }
        serve(key);
        return true;
    }

    /**
     * Stops taking keys and waits for running reconciliations. After the shutdown timeout ({@link Builder#patience}) it
     * interrupts them and waits once more. Idempotent.
     */
    @Override
    public void close() {
        queue.close();
        List<Thread> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(threads);
            threads.clear();
        }
        if (!join(running, patience)) {
            running.forEach(Thread::interrupt);
            if (!join(running, patience)) {
                log.warn("controller={} did not stop within {} of being interrupted", name, patience);
            }
        }
    }

    private void work() {
        try {
            for (K key = queue.take(); key != null; key = queue.take()) {
                serve(key);
            }
        } catch (InterruptedException ignored) {
            // Only close() interrupts, after the shutdown timeout.
            Thread.currentThread().interrupt();
        }
    }

    private void serve(K key) {
        try {
            switch (reconciler.reconcile(key)) {
                case Outcome.Done() -> recovered(key);
                case Outcome.Again(Duration after) -> {
                    recovered(key);
                    queue.addAfter(key, after);
                }
            }
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
            queue.add(key);
        } catch (Exception | StackOverflowError | AssertionError e) {
            if (Thread.currentThread().isInterrupted() && isClosed()) {
                log.debug("controller={} key={} was interrupted by close", name, key, e);
            } else {
                failed(key, e);
            }
        } finally {
            queue.done(key);
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void failed(K key, Throwable failure) {
        boolean conflict = failure instanceof KubernetesClientException refused && refused.getCode() == 409;
        Optional<String> denial = MissingPermission.in(failure).map(MissingPermission::toString);
        String type = conflict ? CONFLICT : denial.orElse(failure.getClass().getName());
        Failing before = failing.get(key);
        int times = before == null ? 1 : before.times + 1;
        failing.put(key, new Failing(times, type, before == null ? time.nanos() : before.since));
        Duration delay = backoff.delay(times, chance.getAsDouble());
        queue.retryAfter(key, delay);
        if (conflict) {
            // Conflicts are normal with optimistic concurrency. The retry sees the newer version.
            log.debug("controller={} key={} had a conflict; retrying in {} ms", name, key, delay.toMillis());
        } else if (denial.isPresent()) {
            if (before == null || !before.type.equals(type)) {
                log.warn("controller={} key={} {}", name, key, type);
            }
        } else if (before == null || before.type.equals(CONFLICT)) {
            warn(key, delay, failure);
        } else if (!before.type.equals(type)) {
            log.warn("controller={} key={} still fails, with a different error: {}", name, key, failure.toString());
        }
    }

    /** Logs a failure. The message is enough for an API error; any other error gets a stack trace. */
    private void warn(K key, Duration delay, Throwable failure) {
        if (failure instanceof KubernetesClientException refused) {
            String reason = refused.getStatus() == null ? refused.getMessage() : refused.getStatus().getMessage();
            log.warn("controller={} key={} failed; retrying in {} ms: {}", name, key, delay.toMillis(), reason);
            log.debug("controller={} key={} failed", name, key, failure);
        } else {
            log.warn("controller={} key={} failed; retrying in {} ms", name, key, delay.toMillis(), failure);
        }
    }

    private void recovered(K key) {
        // Fast path: the map is nearly always empty.
        Failing before = failing.isEmpty() ? null : failing.remove(key);
        if (before != null && !before.type.equals(CONFLICT)) {
            log.info("controller={} key={} recovered after {} failures in {} ms", name, key, before.times,
                    time.since(before.since).toMillis());
        }
    }

    private static boolean join(List<Thread> threads, Duration bound) {
        // Deliberately real time: threads exit in real time even when the controller has a test clock.
        long begin = System.nanoTime();
        try {
            for (Thread thread : threads) {
                Duration left = bound.minusNanos(System.nanoTime() - begin);
                if (!thread.join(left.isPositive() ? left : Duration.ofNanos(1))) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException ignored) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The first step of the builder, which requires a reconciler. */
    public static final class Named {
        private final String name;

        private Named(String name) {
            this.name = name;
        }

        /** Sets the reconciler, which determines the key type. */
        public <K> Builder<K> reconciler(Reconciler<K> reconciler) {
            return new Builder<>(name, reconciler);
        }
    }

    /** Configures a controller. Only {@link #time} is required. */
    public static final class Builder<K> {
        private final String name;
        private final Reconciler<K> reconciler;
        private int workers = 1;
        private boolean platformThreads;
        private Predicate<? super K> isLowPriority = ignored -> false;
        private Backoff backoff = Backoff.STANDARD;
        private DoubleSupplier chance = () -> ThreadLocalRandom.current().nextDouble();
        private Duration patience = Duration.ofSeconds(5);
        private @Nullable TimeSource time;

        private Builder(String name, Reconciler<K> reconciler) {
            this.name = name;
            this.reconciler = reconciler;
        }

        /** Sets the number of concurrent reconciliations. The default and minimum is 1. */
        public Builder<K> workers(int count) {
            if (count < 1) {
                throw new IllegalArgumentException("workers is " + count + "; expected at least 1");
            }
            this.workers = count;
            return this;
        }

        /**
         * Runs the workers on platform threads instead of virtual ones. Virtual threads are not preempted, so a few
         * reconciliations that compute for long would hold up every other virtual thread of the process.
         *
         * @return this builder
         */
        public Builder<K> platformThreads() {
            this.platformThreads = true;
            return this;
        }

        /**
         * Selects keys that get only every fifth turn while others wait. A key is tested whenever it is added, so
         * adding it again can raise its priority. By default all keys are equal.
         *
         * @param test runs under the queue's lock, and must neither block nor throw
         */
        public Builder<K> lowPriority(Predicate<? super K> test) {
            this.isLowPriority = test;
            return this;
        }

        /** Sets the retry backoff. The default is {@link Backoff#STANDARD}. */
        public Builder<K> backoff(Backoff delays) {
            this.backoff = delays;
            return this;
        }

        /** Sets the source of jitter, which returns numbers in [0, 1). The default is random. */
        public Builder<K> chance(DoubleSupplier source) {
            this.chance = source;
            return this;
        }

        /**
         * Sets the shutdown timeout: how long {@link Controller#close} waits before it interrupts the workers, and
         * again afterwards. The default is 5 s.
         */
        public Builder<K> patience(Duration bound) {
            this.patience = bound;
            return this;
        }

        /** Sets the clock for delays. Required. */
        public Builder<K> time(TimeSource source) {
            this.time = source;
            return this;
        }

        /** Builds the controller without starting it. */
        public Controller<K> build() {
            if (time == null) {
                throw new IllegalStateException("controller " + name + " has no time source; call time(...)");
            }
            return new Controller<>(this, time);
        }
    }
}
