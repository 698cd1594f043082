package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static dev.highlander.controlplane.store.contract.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testsupport.server.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Thousands of conflicting writers and constantly killed connections leave no revision gap that would stall a watch.
 * Such gaps have frozen clusters on other SQL-backed stores.
 */
@Tag("long")
class ConflictStormTest {
    private static final int SERVERS = 3;
    private static final int WRITERS = 24;
    private static final int KEYS = 4;
    private static final int COMMITS = 2000;
    private static final int BETWEEN_KILLS = 100;

    private final Server server = Server.shared();
    private final String database = server.database();
    private final AtomicInteger commits = new AtomicInteger();
    private final AtomicInteger conflicts = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean over = new AtomicBoolean();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noWatchEverMissesAChangeOrWaitsForOneThatNeverComes(boolean redis) throws Exception {
        List<Store> stores = new ArrayList<>();
        List<EventRecorder> follows = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < SERVERS; i++) {
                Store store = server.open(database,
                        config -> redis ? config.events(RedisServer.shared().uri()) : config,
                        StoreOptions.defaults());
                stores.add(store);
                follows.add(new EventRecorder(store, Revision.ZERO));
            }
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int writer = i;
                writers.add(threads.submit(() -> write(stores.get(writer % SERVERS), writer)));
            }
            int killed = 0;
            for (int done = 0; done < COMMITS; done += BETWEEN_KILLS) {
                int until = done;
                await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(2))
                        .until(() -> commits.get() >= until);
                killed += server.endConnections(database);
            }
            over.set(true);
            for (Future<?> writer : writers) {
                writer.get(60, TimeUnit.SECONDS);
            }
            assertThat(killed).isGreaterThan(10);
            assertThat(conflicts.get()).isGreaterThan(100);

            Revision newest = stores.getFirst().latest().revision();
            List<Event> seen = follows.getFirst().upTo(newest);
            assertThat(seen).extracting(event -> event.revision().value())
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, newest.value()).boxed().toList());
            checkAnswers(seen);
            for (EventRecorder follow : follows) {
                assertThat(follow.upTo(newest)).extracting(ConflictStormTest::told)
                        .containsExactlyElementsOf(seen.stream().map(ConflictStormTest::told).toList());
            }
            assertThat(server.query(database,
                    """
                            select count(*) from highlander_log l where revision > 0 and not exists
                            (select from highlander_log p where p.revision = l.revision - l.changes and p.batch = l.previous)"""))
                    .containsExactly("0");
        } finally {
            follows.forEach(EventRecorder::close);
            stores.forEach(Store::close);
        }
    }

    /** Acknowledged writes happened once, rejected writes never, and writes with an unknown outcome at most once. */
    private void checkAnswers(List<Event> seen) {
        Map<String, Integer> times = new HashMap<>();
        for (Event event : seen) {
            if (event.current() != null) {
                times.merge(text(event.current()), 1, Integer::sum);
            }
        }
        assertThat(times.values()).containsOnly(1);
        assertThat(times.keySet()).containsAll(acknowledged).doesNotContainAnyElementsOf(refused);
    }

    private static String told(Event event) {
        return event.revision() + " " + event.key() + " " + (event.current() == null ? "-" : text(event.current()));
    }

    private boolean write(Store store, int writer) throws InterruptedException {
        Random random = new Random(writer);
        for (int i = 0; !over.get(); i++) {
            Key key = key("default", "n" + random.nextInt(KEYS));
            String value = writer + "-" + i;
            Entry current = store.view().get(key);
            Change change = current == null
                    ? Change.create(key, document(value))
                    : random.nextInt(4) == 0
                            ? Change.delete(key, current.modified())
                            : Change.update(key, current.modified(), document(value));
            try {
                boolean done = store.commit(change).get() instanceof Outcome.Committed;
                (done ? commits : conflicts).incrementAndGet();
                if (change.next() != null) {
                    (done ? acknowledged : refused).add(value);
                }
            } catch (ExecutionException e) {
                // The outcome is unknown, so either result is valid.
                assertThat(e).hasMessageContaining("PostgreSQL");
            }
        }
        return true;
    }
}
