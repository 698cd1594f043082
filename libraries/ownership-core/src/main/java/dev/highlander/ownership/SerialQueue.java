package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Runs tasks one at a time and in order, on at most one thread of another executor. If that executor cannot provide a
 * thread, the tasks stay queued and the queue retries.
 */
final class SerialQueue {
    private static final Duration RETRY = Duration.ofMillis(250);

    private final Executor executor;
    private final TimeSource time;
    private final Consumer<Throwable> onStall;
    private volatile boolean stalled;
    // Guarded by tasks itself.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(4);
    private boolean running;

    SerialQueue(Executor executor, TimeSource time, Consumer<Throwable> onStall) {
        this.executor = executor;
        this.time = time;
        this.onStall = onStall;
    }

    void add(Runnable task) {
        synchronized (tasks) {
            tasks.addLast(task);
            if (running) {
                return;
            }
            running = true;
        }
        start();
    }

    boolean isStalled() {
        return stalled;
    }

    private void start() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            if (!stalled) {
                stalled = true;
                onStall.accept(e);
            }
            time.after(RETRY, this::start);
        }
    }

    private void run() {
        stalled = false;
        while (true) {
            Runnable task;
            synchronized (tasks) {
                if (tasks.isEmpty()) {
                    running = false;
                    return;
                }
                task = tasks.removeFirst();
            }
            task.run();
        }
    }
}
