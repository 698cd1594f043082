package dev.highlander.bench.store;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.Watch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Adapts a Highlander store to the benchmark.
 *
 * @param writer the store that receives writes
 * @param watcher the store that is watched: the same instance, or another one on the same database
 */
record HighlanderStore(Store writer, Store watcher) implements StoreTarget {
    private static final String COLLECTION = "configmaps";
    private static final byte[] HEAD = "{\"metadata\":{\"resourceVersion\":\"".getBytes(StandardCharsets.US_ASCII);

    private static Key key(String name) {
        return new Key(COLLECTION, "default", name);
    }

    private static Document document(String name, String value) {
        return new Document(HEAD, ("\"},\"data\":\"" + value + "\"}").getBytes(StandardCharsets.US_ASCII),
                new Index("uid-" + name, Map.of("app", "bench"), List.of(), Map.of()));
    }

    @Override
    public CompletionStage<Long> create(String name, String value) {
        return commit(Change.create(key(name), document(name, value)));
    }

    @Override
    public CompletionStage<Long> update(String name, long read, String value) {
        return commit(Change.update(key(name), new Revision(read), document(name, value)));
    }

    private CompletionStage<Long> commit(Change change) {
        return writer.commit(change).thenApply(outcome -> switch (outcome) {
            case Outcome.Committed(Event event) -> event.revision().value();
            case Outcome.Conflict _ -> throw new IllegalStateException(change.key() + " was changed by somebody else");
        });
    }

    @Override
    public AutoCloseable watch(Consumer<String> changed) {
        Watch watch = watcher.watch(Range.collection(COLLECTION), watcher.latest().revision());
        Thread reader = Thread.ofVirtual().name("watcher").start(() -> {
            try {
                while (!watch.isClosed()) {
                    watch.poll(Duration.ofSeconds(1), 1000).forEach(event -> changed.accept(event.key().name()));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return () -> {
            watch.close();
            reader.join();
        };
    }
}
