package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Groups tasks into batches for a processor. A batch never waits to fill up: tasks accumulate only while the
 * concurrency limit is reached. Batches are therefore small under light load and full under heavy load.
 *
 * <p>A batch succeeds or fails as a whole. Its tasks are retried individually, so that one bad object does not keep
 * failing others. Thread-safe.
 */
final class Batches {
    private final Processor processor;
    private final Processing processing;
    private final LoadMeter load;
    private final TimeSource time;
    private final Semaphore concurrency;
    /** The batch that still accepts tasks. Guarded by this. */
    private @Nullable Batch open;
    /** The batches that are waiting for a concurrency permit. Guarded by this. */
    private final Set<Batch> unstarted = new HashSet<>();

    /** A task in a batch; {@code processed} completes with false if it is withdrawn. */
    private record Item(Task task, BooleanSupplier mayStart, CompletableFuture<Boolean> processed) {}

    Batches(Processor processor, Processing processing, LoadMeter load, TimeSource time) {
        this.processor = processor;
        this.processing = processing;
        this.load = load;
        this.time = time;
        this.concurrency = new Semaphore(processing.concurrency());
    }

    /**
     * Adds a task to a batch and waits for the result.
     *
     * @param mayStart rechecked until the batch starts
     * @return false if the task was withdrawn, because it may no longer start
     * @throws InterruptedException if the caller was interrupted; the whole batch has ended by then
     * @throws Exception if the batch failed
     */
    boolean process(Task task, BooleanSupplier mayStart) throws Exception {
        Item item = new Item(task, mayStart, new CompletableFuture<>());
        Batch batch = join(item);
        try {
            return item.processed.get();
        } catch (InterruptedException e) {
            batch.thread.interrupt();
            // Keep the slot's permit until the batch has really ended.
            var _ = item.processed.handle((_, _) -> true).join();
            throw e;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception reason ? reason : e;
        }
    }

    /** Withdraws the waiting tasks that may no longer start. */
    synchronized void withdrawUnstarted() {
        unstarted.forEach(Batch::withdraw);
    }

    private synchronized Batch join(Item item) {
        boolean alone = item.task.attempt() > 1;
        Batch batch = open;
        if (alone || batch == null) {
            batch = new Batch();
            open = alone ? open : batch;
            batch.items.add(item);
            unstarted.add(batch);
            batch.thread.start();
            return batch;
        }
        batch.items.add(item);
        if (batch.items.size() == processing.batch()) {
            open = null;
        }
        return batch;
    }

    /** Closes the batch to further tasks, and returns those that may still start. */
    private synchronized List<Task> close(Batch batch) {
        if (open == batch) {
            open = null;
        }
        if (unstarted.remove(batch)) {
            batch.withdraw();
        }
        return batch.items.stream().map(Item::task).toList();
    }

    private final class Batch {
        /** Guarded by the enclosing instance; unchanged once the batch is closed. */
        final List<Item> items = new ArrayList<>();
        final Thread thread = Thread.ofVirtual().name("shard-batch").unstarted(this::run);

        private void run() {
            try {
                concurrency.acquire();
                try {
                    process(close(this));
                } finally {
                    concurrency.release();
                }
                items.forEach(item -> item.processed.complete(true));
            } catch (InterruptedException ignored) {
                close(this);
                fail(new java.io.IOException("its batch was interrupted: it took longer than "
                        + processing.timeout().toMillis() + " ms, or the worker no longer owns one of its objects"));
            } catch (Exception | Error e) {
                fail(e);
            }
        }

        private void withdraw() {
            items.removeIf(item -> !item.mayStart.getAsBoolean() && item.processed.complete(false));
        }

        private void fail(Throwable error) {
            items.forEach(item -> item.processed.completeExceptionally(error));
        }

        private void process(List<Task> closed) throws Exception {
            if (closed.isEmpty()) {
                return;
            }
            TimeSource.Cancellable late = time.after(processing.timeout(), thread::interrupt);
            load.add(1);
            try {
                processor.processAll(closed);
            } finally {
                load.add(-1);
                late.cancel();
            }
        }
    }
}
