package dev.highlander.controlplane.controllers.owned;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs many similar requests concurrently and stops early on failure, like Kubernetes' {@code slowStartBatch}. */
public final class SlowStart {
    /** The concurrency limit. More requests would only queue at the API server. */
    private static final int AT_ONCE = 64;

    @FunctionalInterface
    public interface Task {
        /** Runs the task with this 0-based index. */
        void run(int number);
    }

    private SlowStart() {}

    /**
     * Runs concurrent batches of 1, 2, 4, … 32 tasks, then the rest 64 at a time. After a failure, no further batch
     * starts.
     *
     * @throws RuntimeException the first failure, once all started tasks have ended
     */
    public static void run(int count, Task task) throws InterruptedException {
        int done = 0;
        for (int size = 1; done < count; size *= 2) {
            int from = done;
            int batch = size < AT_ONCE ? Math.min(size, count - done) : count - done;
            together(batch, number -> task.run(from + number));
            done += batch;
        }
    }

    /**
     * Runs all tasks, 64 at a time, and waits for them. After a failure no other begins.
     *
     * @throws RuntimeException the first failure
     */
    public static void together(int count, Task task) throws InterruptedException {
        if (count == 1) {
            task.run(0);
            return;
        }
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        AtomicInteger next = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < Math.min(count, AT_ONCE); i++) {
            threads.add(Thread.startVirtualThread(() -> {
                for (int number = next.getAndIncrement(); number < count
                        && failure.get() == null; number = next.getAndIncrement()) {
                    try {
                        task.run(number);
                    } catch (RuntimeException e) {
                        failure.compareAndSet(null, e);
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        RuntimeException first = failure.get();
        if (first != null) {
            throw first;
        }
    }
}
