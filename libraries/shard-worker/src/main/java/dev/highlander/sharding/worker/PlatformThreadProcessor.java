package dev.highlander.sharding.worker;

import dev.highlander.ownership.internal.LibraryThreads;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a user's processor on platform threads. Virtual threads are not preempted, so on one of them a task
 * that computes would hold up the other tasks and the informers.
 *
 * <p>The caller passes its interrupts on, and waits until the user's code has returned, because its permit must outlast
 * the task.
 */
final class PlatformThreadProcessor implements Processor {
    private static final long IDLE_SECONDS = 30;

    private final Processor processor;
    /** Each has at most one thread, so there are never more threads than there were concurrent calls. */
    private final Deque<ExecutorService> idle = new ConcurrentLinkedDeque<>();

    private interface UserCode {
        void run() throws Exception;
    }

    PlatformThreadProcessor(Processor processor) {
        this.processor = processor;
    }

    @Override
    public void process(Task task) throws Exception {
        run(() -> processor.process(task));
    }

    @Override
    public void processAll(List<Task> tasks) throws Exception {
        run(() -> processor.processAll(tasks));
    }

    @Override
    public void close() {
        idle.forEach(ExecutorService::shutdown);
        processor.close();
    }

    private void run(UserCode code) throws Exception {
        ExecutorService executor = idle.pollFirst();
        if (executor == null) {
            // Unlike the library's own pools, this thread inherits the application's context class loader.
            executor = new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                    LibraryThreads.named("shard-processor").factory());
        }
        Call call = new Call();
        executor.execute(() -> call.run(code));
        try {
            call.await();
        } finally {
            idle.addFirst(executor);
        }
    }

    private static final class Call {
        private final CompletableFuture<@Nullable Throwable> failure = new CompletableFuture<>();
        // Guarded by this.
        private @Nullable Thread thread;
        private boolean interrupted;

        void run(UserCode code) {
            try {
                begin();
                code.run();
                end(null);
            } catch (Throwable e) {
                end(e);
            }
        }

        void await() throws Exception {
            switch (awaitEnd()) {
                case null -> {
                }
                case Exception e -> throw e;
                case Error e -> throw e;
                case Throwable other -> throw new ExecutionException(other);
            }
        }

        private @Nullable Throwable awaitEnd() throws ExecutionException {
            while (true) {
                try {
                    return failure.get();
                } catch (InterruptedException ignored) {
                    interrupt();
                }
            }
        }

        private synchronized void begin() throws InterruptedException {
            if (interrupted) {
                throw new InterruptedException();
            }
            thread = Thread.currentThread();
        }

        private synchronized void interrupt() {
            interrupted = true;
            if (thread != null) {
                thread.interrupt();
            }
        }

        /** The executor clears a pending interrupt before the thread's next call. */
        private synchronized void end(@Nullable Throwable thrown) {
            thread = null;
            failure.complete(thrown);
        }
    }
}
