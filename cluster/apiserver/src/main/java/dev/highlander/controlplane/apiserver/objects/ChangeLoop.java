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
 * Has something looked after whenever an object of a collection has changed, and when it is time again. While nothing changes, a thread waits
 * and nothing else is done.
 */
public final class ChangeLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeLoop.class);
    private static final int MANY = 256;
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    private final Store store;
    private final Range range;
    private final Task task;
    private final Thread thread;
    private volatile boolean closed;

    /** What is to be done. */
    @FunctionalInterface
    public interface Task {
        /** Looks at the whole collection, and returns when to do so again even if nothing changes. */
        Duration run();
    }

    private ChangeLoop(String name, Store store, String collection, Task task) {
        this.store = store;
        this.range = Range.collection(collection);
        this.task = task;
        this.thread = Thread.ofVirtual().name(name).unstarted(this::run);
    }

    /**
     * Begins, with a first look at once.
     *
     * @param name the thread's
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
                    changes.poll(look(), MANY);
                }
            } catch (InterruptedException e) {
                return;
            } catch (CompactedException e) {
                LOG.debug("event=collection-read-anew collection={}", range.collection());
            } catch (StoreException e) {
                // It is closed, and with it all that this is about.
                return;
            }
        }
    }

    private Duration look() {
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

    /** Ends, without waiting for what is being done. Idempotent. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
