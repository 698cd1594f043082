package dev.highlander.bench.micro;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.controlplane.store.memory.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures a single writer's commit latency in the store, including the handoff to the sequencer thread and any fsync.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CommitBenchmark {
    private static final Key KEPT = new Key("configmaps", "default", "kept");
    private static final Key PASSING = new Key("configmaps", "default", "passing");

    private final Document document = Documents.stored("some");
    private Store store;
    private Revision revision;
    private @Nullable Path folder;

    /**
     * The storage backend: memory, or a journal in the temporary directory, where a single writer causes one fsync per
     * change.
     */
    @Param({"memory", "journal"})
    public String kept = "memory";

    /** For JMH. */
    public CommitBenchmark() {}

    /** Opens the store. */
    @Setup
    public void open() throws IOException {
        if (kept.equals("journal")) {
            Path temporary = Files.createTempDirectory("highlander-bench");
            folder = temporary;
            store = JournalStore.open(temporary, StoreOptions.defaults());
        } else {
            store = MemoryStore.open(StoreOptions.defaults());
        }
        revision = Commits.commit(store, Change.create(KEPT, document));
    }

    /** Closes the store and deletes its files. */
    @TearDown
    public void close() throws IOException {
        store.close();
        if (folder != null) {
            try (Stream<Path> files = Files.walk(folder)) {
                List<Path> all = files.sorted(Comparator.reverseOrder()).toList();
                for (Path file : all) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Updates a 1 KiB document, conditional on its revision. */
    @Benchmark
    public Revision update() {
        revision = Commits.commit(store, Change.update(KEPT, revision, document));
        return revision;
    }

    /** Creates and deletes a document, so that the store does not grow. */
    @Benchmark
    public Revision createAndDelete() {
        return Commits.commit(store,
                Change.delete(PASSING, Commits.commit(store, Change.create(PASSING, document))));
    }
}
