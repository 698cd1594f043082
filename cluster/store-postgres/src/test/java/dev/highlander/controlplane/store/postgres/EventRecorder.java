package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Watches all ConfigMaps of a store from a revision and records the events. */
final class EventRecorder implements AutoCloseable {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Watch watch;
    private final ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<Revision> end = new CompletableFuture<>();
    private final Future<List<Event>> seen;

    EventRecorder(Store store, Revision after) {
        watch = store.watch(Range.collection("configmaps"), after);
        seen = thread.submit(() -> {
            List<Event> events = new ArrayList<>();
            while (!end.isDone() || end.join().isAfter(watch.position())) {
                events.addAll(watch.poll(Duration.ofMillis(20), 100));
            }
            return events;
        });
    }

    /** Waits for a revision and returns all events up to it. */
    List<Event> upTo(Revision revision) throws Exception {
        end.complete(revision);
        return seen.get(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        watch.close();
        end.complete(Revision.ZERO);
        thread.close();
    }
}
