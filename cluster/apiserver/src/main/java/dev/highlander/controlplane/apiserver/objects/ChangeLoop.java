package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A minimal controller loop. It runs a task whenever an object in a collection changes, and after the resync delay that
 * the task returns.
 */
public final class ChangeLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeLoop.class);
    private static final int MAX_EVENTS = 256;
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    private final Store store;
    private final Range range;
    private final Task task;
    private final Thread thread;
    private volatile boolean closed;

    /** The loop's reconcile function. */
    @FunctionalInterface
    public interface Task {
        /** Reconciles the whole collection, and returns the delay until the next run if nothing changes. */
        Duration run();
    }

    private ChangeLoop(String name, Store store, String collection, Task task) {
        this.store = store;
        this.range = Range.collection(collection);
        this.task = task;
        this.thread = Thread.ofVirtual().name(name).unstarted(this::run);
    }

    /**
     * Starts the loop, whose first run is immediate.
     *
     * @param name the thread's name
     */
    public static ChangeLoop start(String name, Store store, String collection, Task task) {
        ChangeLoop loop = new ChangeLoop(name, store, collection, task);
        loop.thread.start();
        return loop;
    }

    private void run() {
        while (!closed) {
            try (Watch changes = store.watch(range, store.view().revision())) {
                while (!closed && !changes.isClosed()) {
                    changes.poll(reconcile(), MAX_EVENTS);
                }
            } catch (InterruptedException e) {
                return;
            } catch (CompactedException e) {
                LOG.debug("event=collection-read-anew collection={}", range.collection());
            } catch (StoreException e) {
                // The store is closed.
                return;
            }
        }
    }

    private Duration reconcile() {
        try {
            return task.run();
        } catch (StoreException e) {
            throw e;
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error("event=collection-not-looked-after collection={}", range.collection(), e);
            }
            return AFTER_FAILURE;
        }
    }

    /** Stops the loop without waiting for the current run. Idempotent. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
