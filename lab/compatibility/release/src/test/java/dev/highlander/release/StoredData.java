package dev.highlander.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.raft.RaftNode;
import dev.highlander.ownership.raft.RaftReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Runs on the release's classes and fills every store. For each it writes what the release reads back to {@code NAME.expected}. It then halts without
 * closing anything, so logs keep a tail that no snapshot covers and leases stay held.
 */
final class StoredData {
    static final LeaseName HELD = LeaseName.of("highlander-leader-held");
    static final LeaseName RELEASED = LeaseName.of("released");
    static final LeaseName HANDED_OVER = LeaseName.of("handed-over");
    static final HolderId HOLDER = HolderId.of("old", "1");
    static final Epoch EPOCH = new Epoch(42);
    static final Duration TTL = Duration.ofHours(1);

    private static final List<String> COLLECTIONS = List.of("pods", "widgets.example.com");

    private StoredData() {}

    public static void main(String[] arguments) {
        // The test has just started the server.
        System.setProperty("highlander.restart-wait", "false");
        try {
            write(new Stores(Path.of(arguments[0]), Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]),
                    Integer.parseInt(arguments[3]), Path.of(arguments[4])));
        } catch (Exception e) {
            LoggerFactory.getLogger(StoredData.class).error("cannot write the data", e);
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void write(Stores stores) throws Exception {
        Store journal = stores.journal();
        writeObjects(journal, "early");
        await().atMost(Stores.TIMEOUT).until(() -> {
            try (Stream<Path> files = Files.list(stores.directory().resolve("journal"))) {
                return files.anyMatch(file -> file.toString().endsWith(".db"));
            }
        });
        writeObjects(journal, "late");
        expect(stores, "journal", describe(journal));

        Store postgres = stores.postgresObjects();
        writeObjects(postgres, "early");
        await().atMost(Stores.TIMEOUT).until(() -> hasSnapshot(stores));
        writeObjects(postgres, "late");
        expect(stores, "postgres-objects", describe(postgres));

        for (Stores.Leases kind : Stores.Leases.values()) {
            LeaseStore leases = stores.leases(kind);
            writeLeases(leases);
            expect(stores, kind.name(), describe(leases));
            StoredRuns.write(stores.leases(kind));
        }
        acquire(stores.postgresLeases("with_sessions", true), HELD);

        RaftReplica raft = leader(stores.raft());
        writeLeases(raft.leases());
        get(raft.map().put("in-snapshot", "größe"));
        get(raft.map().put("overwritten", "first"));
        await().atMost(Stores.TIMEOUT).until(() -> raft.version() == 2);
        get(raft.snapshot());
        get(raft.map().put("overwritten", "second"));
        get(raft.map().put("in-log", "tail"));
        // Version 2 puts concurrent writes into one log entry.
        for (var write : IntStream.range(0, 50).mapToObj(i -> raft.map().put("batch-" + i, "value")).toList()) {
            get(write);
        }
        acquire(raft.leases(), LeaseName.of("in-log"));
        expect(stores, "raft", describe(raft));
        stores.backUpRaft();

        StoredGuardLease guard = new StoredGuardLease(stores.kubernetes());
        guard.write();
        expect(stores, "guard", guard.describe());

        stores.sqlFence().createTable();
        for (Stores.Fences kind : Stores.Fences.values()) {
            get(stores.fence(kind).raise(HELD, HOLDER, EPOCH));
        }
    }

    /** Creates 40 objects, one of them large, then updates 10 and deletes 10. */
    private static void writeObjects(Store store, String prefix) throws Exception {
        for (int i = 0; i < 40; i++) {
            Key key = new Key(COLLECTIONS.get(i % 2), i % 3 == 0 ? "" : "team-" + i % 3, prefix + "-" + i);
            Entry created = Objects.requireNonNull(
                    commit(store, Change.create(key, document(key, "größe ".repeat(i == 2 ? 20_000 : 30)))).event()
                            .current());
            if (i % 4 == 0) {
                commit(store, Change.update(key, created.modified(), document(key, "updated")));
            } else if (i % 4 == 1) {
                commit(store, Change.delete(key, created.modified()));
            }
        }
    }

    static Document document(Key key, String text) {
        return new Document("{\"resourceVersion\":\"".getBytes(UTF_8),
                ("\",\"text\":\"" + text + "\"}").getBytes(UTF_8),
                new Index("uid-" + key.name(), Map.of("app", key.name(), "empty", ""), List.of("owner-1", "owner-2"),
                        Map.of("spec.nodeName", "node")));
    }

    static Outcome.Committed commit(Store store, Change change) throws Exception {
        return (Outcome.Committed) get(store.commit(change));
    }

    private static boolean hasSnapshot(Stores stores) throws SQLException {
        try (Connection connection = stores.database().getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement
                        .executeQuery("SELECT 1 FROM objects.highlander_snapshots WHERE finished IS NOT NULL")) {
            return rows.next();
        }
    }

    static void writeLeases(LeaseStore leases) throws Exception {
        get(leases.advance(HELD, new Epoch(EPOCH.value() - 1)));
        acquire(leases, HELD);
        for (int i = 0; i < 2; i++) {
            HolderId once = HolderId.of("old", "once" + i);
            get(leases.release(RELEASED, once,
                    ((LeaseAnswer.Granted) get(leases.acquire(RELEASED, once, TTL))).epoch()));
        }
        get(leases.submit(new LeaseRequest.Release(HANDED_OVER, HOLDER, acquire(leases, HANDED_OVER), "next", TTL)));
    }

    private static Epoch acquire(LeaseStore leases, LeaseName name) throws Exception {
        return ((LeaseAnswer.Granted) get(leases.acquire(name, HOLDER, TTL))).epoch();
    }

    static RaftReplica leader(RaftNode node) {
        RaftReplica replica = node.replica("default");
        await().atMost(Stores.TIMEOUT).until(replica::leads);
        return replica;
    }

    /** The store's revision, then one line for each object. */
    static List<String> describe(Store store) {
        View view = store.latest();
        List<String> lines = new ArrayList<>(List.of("revision " + view.revision().value()));
        for (String collection : COLLECTIONS) {
            for (Entry entry : view.range(Range.collection(collection))) {
                Index index = entry.document().index();
                lines.add(List.of(entry.key().collection(), entry.key().namespace(), entry.key().name(),
                        entry.created().value(), entry.modified().value(), index.uid(), new TreeMap<>(index.labels()),
                        index.owners(), new TreeMap<>(index.fields()), new String(entry.bytes(), UTF_8)).toString());
            }
        }
        return lines;
    }

    static List<String> describe(LeaseStore leases) throws Exception {
        List<String> lines = new ArrayList<>();
        for (LeaseName name : List.of(HELD, RELEASED, HANDED_OVER, LeaseName.of("in-log"))) {
            Lease lease = get(leases.read(name));
            lines.add(name.value() + " epoch " + lease.epoch().value() + " holder " + lease.holder() + " successor "
                    + lease.successor());
        }
        return lines;
    }

    static List<String> describe(RaftReplica raft) throws Exception {
        List<String> lines = describe(raft.leases());
        get(raft.map().list(""))
                .forEach(entry -> lines.add(entry.key() + "=" + entry.value() + "@" + entry.revision()));
        return lines;
    }

    static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Child.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void expect(Stores stores, String name, List<String> lines) throws Exception {
        Files.write(stores.directory().resolve(name + ".expected"), lines);
    }
}
