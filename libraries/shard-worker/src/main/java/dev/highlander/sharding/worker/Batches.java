package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Gives a processor several objects at once. Nobody waits for a batch to fill: while all places are taken, what comes gathers for the next free one. So batches are
 * small when there is little to do, and full when there is much.
 *
 * <p>A batch succeeds or fails as a whole. What has failed is tried again by itself, so that one bad object does not spoil others for long. Thread-safe.
 */
final class Batches {
    private final Processor processor;
    private final Processing processing;
    private final LoadMeter load;
    private final TimeSource time;
    private final Semaphore places;
    /** The batch that others may still join. Guarded by this. */
    private @Nullable Batch open;

    Batches(Processor processor, Processing processing, LoadMeter load, TimeSource time) {
        this.processor = processor;
        this.processing = processing;
        this.load = load;
        this.time = time;
        this.places = new Semaphore(processing.concurrency());
    }

    /**
     * Has an object worked on, with others if there are any.
     *
     * @throws InterruptedException the caller was interrupted; its whole batch has ended then
     * @throws Exception the batch has failed
     */
    void process(Task task) throws Exception {
        Batch batch = join(task);
        try {
            batch.done.get();
        } catch (InterruptedException e) {
            batch.thread.interrupt();
            // Until it is over for certain, the object is not anybody else's.
            var ignored = batch.done.handle((unused, ignoredFailure) -> true).join();
            throw e;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception reason ? reason : e;
        }
    }

    private synchronized Batch join(Task task) {
        boolean alone = task.attempt() > 1;
        Batch batch = open;
        if (alone || batch == null) {
            batch = new Batch();
            open = alone ? open : batch;
            batch.tasks.add(task);
            batch.thread.start();
            return batch;
        }
        batch.tasks.add(task);
        if (batch.tasks.size() == processing.batch()) {
            open = null;
        }
        return batch;
    }

    /** Nobody joins any more. */
    private synchronized List<Task> close(Batch batch) {
        if (open == batch) {
            open = null;
        }
        return List.copyOf(batch.tasks);
    }

    private final class Batch {
        /** Guarded by the batches. */
        final List<Task> tasks = new ArrayList<>();
        final CompletableFuture<Void> done = new CompletableFuture<>();
        final Thread thread = Thread.ofVirtual().name("shard-batch").unstarted(this::run);

        private void run() {
            try {
                places.acquire();
                try {
                    process(close(this));
                } finally {
                    places.release();
                }
                done.complete(null);
            } catch (InterruptedException ignored) {
                close(this);
                done.completeExceptionally(new java.io.IOException("its batch was interrupted: it took longer than "
                        + processing.timeout().toMillis() + " ms, or something of it is not this worker's any more"));
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        }

        private void process(List<Task> closed) throws Exception {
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
