package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Enforces the request timeout by interrupting the request's thread. To keep requests cheap, they share one timer,
 * which is set for the earliest deadline while any request is in flight.
 */
final class RequestTimeout {
    private final TimeSource time;
    private final Duration limit;
    private final Set<Running> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean armed = new AtomicBoolean();

    RequestTimeout(TimeSource time, Duration limit) {
        this.time = time;
        this.limit = limit;
    }

    /** A request in flight and its thread. */
    final class Running {
        private final Thread thread = Thread.currentThread();
        private final long began = time.nanos();
        // Guarded by this: both fields, and the interruption of the thread.
        private boolean ended;
        private boolean overdue;

        private Running() {}

        /**
         * Cancels the timeout. Idempotent; must be called on the request's own thread.
         *
         * @return whether the request timed out
         */
        boolean end() {
            synchronized (this) {
                ended = true;
            }
            running.remove(this);
            if (overdue) {
                Thread.interrupted();
            }
            return overdue;
        }

        private synchronized void interrupt() {
            if (!ended && !overdue) {
                overdue = true;
                thread.interrupt();
            }
        }

        private Duration left() {
            return limit.minus(time.since(began));
        }
    }

    /** Starts the timeout for the calling thread's request. */
    Running begin() {
        Running begun = new Running();
        running.add(begun);
        if (!armed.get()) {
            arm();
        }
        return begun;
    }

    private void arm() {
        if (armed.compareAndSet(false, true)) {
            time.after(limit, this::checkDeadlines);
        }
    }

    private void checkDeadlines() {
        Duration next = limit;
        boolean any = false;
        for (Running request : running) {
            Duration left = request.left();
            if (left.isPositive()) {
                any = true;
                next = left.compareTo(next) < 0 ? left : next;
            } else {
                request.interrupt();
            }
        }
        if (any) {
            time.after(next, this::checkDeadlines);
            return;
        }
        armed.set(false);
        // A request that started after the scan, but before `armed` was cleared, has no timer yet.
        if (running.stream().anyMatch(request -> request.left().isPositive())) {
            arm();
        }
    }
}
