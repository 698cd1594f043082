package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static dev.highlander.controlplane.store.contract.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Outcome.Committed;
import dev.highlander.controlplane.store.Outcome.Conflict;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.journal.JournalStore;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.testkit.history.Action;
import dev.highlander.testkit.history.EndState;
import dev.highlander.testkit.history.Entry;
import dev.highlander.testkit.history.History;
import dev.highlander.testkit.history.HistoryCheck;
import dev.highlander.testkit.history.Operation;
import dev.highlander.testkit.history.Outcome;
import dev.highlander.testsupport.server.RedisServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of operations across all servers is linearizable. */
@Tag("long")
class LinearizabilityTest {
    private static final int CLIENTS = 8;
    private static final int OPERATIONS = 150;
    private static final int KEYS = 3;

    /** A fault that is injected while the clients run. */
    private interface Disturbance {
        void once() throws Exception;
    }

    @Test
    void theStoreInMemoryIsLinearizable() throws Exception {
        check(List.of(MemoryStore.open(StoreOptions.defaults())), () -> {});
    }

    @Test
    void theJournalIsLinearizable(@TempDir Path folder) throws Exception {
        check(List.of(JournalStore.open(folder, StoreOptions.defaults())), () -> {});
    }

    @Test
    void threeServersOnPostgresAreLinearizableWhileTheirConnectionsAreKilled() throws Exception {
        Server server = Server.shared();
        String database = server.database();
        check(List.of(server.open(database), server.open(database), server.open(database)),
                () -> server.endConnections(database));
    }

    @Test
    void threeServersOnPostgresAndRedisAreLinearizableWhileTheStreamIsEmptied() throws Exception {
        Server server = Server.shared();
        String database = server.database();
        List<Store> stores = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            stores.add(server.open(database, config -> config.events(RedisServer.shared().uri()),
                    StoreOptions.defaults()));
        }
        check(stores, () -> RedisServer.shared().raw(raw -> raw.flushall()));
    }

    private static void check(List<Store> servers, Disturbance disturbance) throws Exception {
        List<Operation> operations = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<List<Operation>>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                clients.add(threads.submit(() -> work(servers, client)));
            }
            for (Future<List<Operation>> client : clients) {
                disturbance.once();
                operations.addAll(client.get());
            }
            List<EndState> ends = new ArrayList<>();
            for (int i = 0; i < servers.size(); i++) {
                Map<String, Entry> entries = new HashMap<>();
                for (var entry : servers.get(i).latest().range(Range.collection("configmaps"))) {
                    entries.put(entry.key().name(), seen(entry));
                }
                ends.add(new EndState("s" + i, entries));
            }
            assertThat(HistoryCheck.of(new History(operations, List.of(), List.of(), ends))).isEmpty();
            assertThat(operations).filteredOn(Operation::isAcknowledgedWrite).hasSizeGreaterThan(100);
        } finally {
            servers.forEach(Store::close);
        }
    }

    /** Runs reads and compare-and-swap writes, each on a random server. */
    private static List<Operation> work(List<Store> servers, int client) throws InterruptedException {
        Random random = new Random(client);
        List<Operation> operations = new ArrayList<>();
        Map<String, Entry> known = new HashMap<>();
        for (int i = 0; i < OPERATIONS; i++) {
            int node = random.nextInt(servers.size());
            Store server = servers.get(node);
            String name = "n" + random.nextInt(KEYS);
            Action action = random.nextInt(3) == 0
                    ? new Action.Read()
                    : new Action.WriteIf(client + "-" + i, known.getOrDefault(name, Entry.ABSENT).revision());
            long invoked = System.nanoTime();
            Outcome outcome = outcome(server, name, action);
            operations.add(new Operation(client, "s" + node, name, action, invoked, System.nanoTime(), outcome));
            switch (outcome) {
                case Outcome.Done(Entry entry) -> known.put(name, entry);
                case Outcome.Refused(Entry entry) -> known.put(name, entry);
                case Outcome.Failed _,Outcome.Unknown _ -> known.remove(name);
            }
        }
        return operations;
    }

    private static Outcome outcome(Store server, String name, Action action) throws InterruptedException {
        try {
            return switch (action) {
                case Action.Read _ -> new Outcome.Done(seen(server.latest().get(key("default", name))));
                case Action.WriteIf(String value, long expected) -> {
                    Change change = expected == 0
                            ? Change.create(key("default", name), document(value))
                            : Change.update(key("default", name), new Revision(expected), document(value));
                    yield switch (server.commit(change).get()) {
                        case Committed(var event) -> new Outcome.Done(seen(event.current()));
                        case Conflict(var current) -> new Outcome.Refused(seen(current));
                    };
                }
                case Action.Write _ -> throw new IllegalStateException("the store has none without a condition");
            };
        } catch (StoreException e) {
            return new Outcome.Failed();
        } catch (ExecutionException e) {
            return String.valueOf(e.getMessage()).contains("not attempted")
                    ? new Outcome.Failed()
                    : new Outcome.Unknown();
        }
    }

    private static Entry seen(dev.highlander.controlplane.store.@Nullable Entry entry) {
        return entry == null ? Entry.ABSENT : new Entry(text(entry), entry.modified().value());
    }
}
