package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Entry;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the objects of a deletecollection request. Small sets are deleted in order, and large ones in parallel to
 * benefit from group commit.
 */
final class CollectionDeletion {

    private static final int OBJECTS_PER_WORKER = 32;

    private static final int MOST_WORKERS = 16;

    private final WriteRequest request;
    private final Consumer<WriteRequest> delete;
    private final Queue<Entry> left;
    private final List<String> warnings;
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

    private CollectionDeletion(WriteRequest request, List<Entry> entries, Consumer<WriteRequest> delete) {
        this.request = request;
        this.delete = delete;
        this.left = new ConcurrentLinkedQueue<>(entries);
        this.warnings = Collections.synchronizedList(request.warnings());
    }

    /**
     * Deletes the entries and waits for all workers. Already deleted objects are ignored; after any other failure, no
     * new deletion starts.
     *
     * @param delete deletes the object that its request names
     * @throws StatusException the first failure
     */
    static void run(WriteRequest request, List<Entry> entries, Consumer<WriteRequest> delete) {
        CollectionDeletion all = new CollectionDeletion(request, entries, delete);
        try (ExecutorService others = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 1; i < Math.min(entries.size() / OBJECTS_PER_WORKER, MOST_WORKERS); i++) {
                others.execute(all::work);
            }
            all.work();
        }
        RuntimeException first = all.failure.get();
        if (first != null) {
            throw first;
        }
    }

    private void work() {
        for (Entry entry = left.poll(); entry != null && failure.get() == null; entry = left.poll()) {
            try {
                delete.accept(new WriteRequest(request.registry(), request.kind(), entry.key().namespace(),
                        entry.key().name(), "", request.user(), request.options(), warnings));
            } catch (RuntimeException e) {
                if (!(e instanceof StatusException refused && refused.status().code() == 404)) {
                    failure.compareAndSet(null, e);
                }
            }
        }
    }
}
