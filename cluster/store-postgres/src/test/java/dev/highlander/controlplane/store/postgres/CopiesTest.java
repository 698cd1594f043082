package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.testsupport.server.RedisServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Clients that list and then watch on any server converge to the store's state, despite random writes, broken
 * connections, compaction, server restarts and a database that loses its newest changes.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class CopiesTest {
    private static final Range ALL = Range.collection("configmaps");
    private static final int STEPS = 50;
    private static final int WRITES_IN_A_STEP = 15;
    private static final int CLIENTS = 6;
    /** A short watch history, so that slow clients must relist. */
    private static final StoreOptions SHORT_HISTORY = StoreOptions.defaults().keeping(300, 1 << 20, Duration.ofDays(1))
            .writing(1 << 20, 30_000);

    private final AtomicReferenceArray<Store> servers = new AtomicReferenceArray<>(3);
    private final AtomicInteger lists = new AtomicInteger();
    private volatile boolean over;

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 2"})
    void copiesOfClientsEndEqualToTheStoreInPostgres(boolean redis, int seed) throws Exception {
        Server server = Server.shared();
        String database = server.database();
        Supplier<Store> start = () -> server.open(database,
                config -> (redis ? config.events(RedisServer.shared().uri()) : config)
                        .pollInterval(Duration.ofMillis(100)),
                SHORT_HISTORY);
        for (int i = 0; i < servers.length(); i++) {
            servers.set(i, start.get());
        }
        run(seed, random -> {
            switch (random.nextInt(6)) {
                case 0 -> server.endConnections(database);
                case 1 -> {
                    int which = random.nextInt(servers.length());
                    Store old = servers.getAndSet(which, start.get());
                    old.close();
                }
                case 2 -> server.execute(database, """
                        update highlander_log set written = written - interval '1 hour';
                        select highlander_forget_1(500), highlander_forget_1(500), highlander_forget_1(500)""");
                case 3 -> {
                    if (random.nextInt(4) == 0) {
                        server.execute(database, """
                                begin;
                                lock highlander_snapshots;
                                delete from highlander_log where revision > greatest(
                                    (select max(revision) - 10 from highlander_log),
                                    (select coalesce(max(revision), 0) from highlander_snapshots));
                                commit""");
                    }
                }
                default -> compact(random);
            }
        });
    }

    @Test
    void copiesOfClientsEndEqualToTheStoreInMemory() throws Exception {
        Store store = MemoryStore.open(SHORT_HISTORY);
        for (int i = 0; i < servers.length(); i++) {
            servers.set(i, store);
        }
        run(5, this::compact);
    }

    private interface Disturbance {
        void next(Random random);
    }

    private void compact(Random random) {
        Store store = servers.get(random.nextInt(servers.length()));
        store.compact(store.view().revision());
    }

    private void run(int seed, Disturbance disturbance) throws Exception {
        Random random = new Random(seed);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Map<Key, String>>> copies = new ArrayList<>();
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    int client = i;
                    copies.add(threads.submit(() -> copy(new Random(seed * 100L + client))));
                }
                for (int step = 0; step < STEPS; step++) {
                    for (int i = 0; i < WRITES_IN_A_STEP; i++) {
                        write(random, step + "-" + i);
                    }
                    disturbance.next(random);
                }
            } finally {
                over = true;
            }
            Map<Key, String> expected = contents(servers.get(0).latest());
            for (Future<Map<Key, String>> copy : copies) {
                assertThat(copy.get()).as("copy with seed %d", seed).isEqualTo(expected);
            }
            assertThat(lists.get()).isGreaterThan(CLIENTS);
        } finally {
            for (int i = 0; i < servers.length(); i++) {
                servers.get(i).close();
            }
        }
    }

    private void write(Random random, String value) throws InterruptedException {
        Store store = servers.get(random.nextInt(servers.length()));
        Key key = key("default", "n" + random.nextInt(20));
        Entry current = store.view().get(key);
        Change change = current == null
                ? Change.create(key, document(value))
                : random.nextInt(3) == 0
                        ? Change.delete(key, current.modified())
                        : Change.update(key, current.modified(), document(value));
        try {
            Outcome _ = store.commit(change).get();
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(StoreException.class);
        }
    }

    /** Lists and watches, occasionally switching servers, and relists when required. */
    private Map<Key, String> copy(Random random) throws InterruptedException {
        while (true) {
            Map<Key, String> copy;
            Revision reached;
            try {
                View view = servers.get(random.nextInt(servers.length())).latest();
                lists.incrementAndGet();
                copy = contents(view);
                reached = view.revision();
            } catch (StoreException e) {
                continue;
            }
            while (true) {
                boolean last = over;
                Store server = servers.get(random.nextInt(servers.length()));
                try {
                    Revision newest = server.latest().revision();
                    try (Watch watch = server.watch(ALL, reached)) {
                        int polls = 1 + random.nextInt(10);
                        for (int i = 0; i < polls || (last && newest.isAfter(watch.position())); i++) {
                            watch.poll(Duration.ofMillis(5), 1 + random.nextInt(20))
                                    .forEach(event -> apply(event, copy));
                            reached = watch.position();
                        }
                    }
                    if (last) {
                        return copy;
                    }
                } catch (StoreException e) {
                    // The store was closed or lost its database. Resume on another server.
                    Thread.onSpinWait();
                } catch (CompactedException | IllegalArgumentException e) {
                    // The revision is compacted or in the future, which the API reports as 410 or 504.
                    break;
                }
            }
        }
    }

    private static void apply(Event event, Map<Key, String> copy) {
        if (event.current() == null) {
            copy.remove(event.key());
        } else {
            copy.put(event.key(), told(event.current()));
        }
    }

    private static Map<Key, String> contents(View view) {
        Map<Key, String> contents = new TreeMap<>();
        for (Entry entry : view.range(ALL)) {
            contents.put(entry.key(), told(entry));
        }
        return contents;
    }

    private static String told(Entry entry) {
        return new String(entry.bytes(), StandardCharsets.UTF_8);
    }
}
