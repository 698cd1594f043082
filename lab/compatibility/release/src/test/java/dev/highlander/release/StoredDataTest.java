package dev.highlander.release;

import static dev.highlander.release.StoredData.EPOCH;
import static dev.highlander.release.StoredData.HELD;
import static dev.highlander.release.StoredData.HOLDER;
import static dev.highlander.release.StoredData.RELEASED;
import static dev.highlander.release.StoredData.TTL;
import static dev.highlander.release.StoredData.describe;
import static dev.highlander.release.StoredData.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Store;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.raft.RaftBackups;
import dev.highlander.ownership.raft.RaftNode;
import dev.highlander.ownership.raft.RaftReplica;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A release has filled every store and crashed. The working tree must read the same content and continue its revisions and epochs. */
@ParameterizedClass
@MethodSource("fixtures")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class StoredDataTest {
    private static final HolderId NEXT = HolderId.of("new", "2");

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    @SuppressWarnings("NullAway.Init") // set before each invocation of the class
    private Stores stores;

    @Parameter
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Fixture fixture;

    static List<Fixture> fixtures() throws Exception {
        if ("write".equals(System.getProperty("highlander.fixtures"))) {
            new FixtureWriter(Release.LATEST.build(), new Fixture(Release.LATEST.version()),
                    Files.createTempDirectory("fixture")).write();
        }
        return Fixture.with(Fixture.STORES);
    }

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void restore(@TempDir Path directory) throws Exception {
        fixture.unpack(Fixture.STORES, directory);
        PostgresServer postgres = closeLater(PostgresServer.start());
        TestCluster cluster = closeLater(TestCluster.start());
        RedisServer redis = closeLater(RedisServer.start(directory));
        stores = closeLater(new Stores(directory, postgres.port(), redis.port(), Ports.next(), cluster.kubeconfig()));

        postgres.execute("postgres", Files.readString(directory.resolve("postgres-objects.sql")));
        postgres.execute("postgres", fixture.read(Fixture.POSTGRES));
        postgres.execute("postgres", """
                update leases.leader_locks set expires_at = expires_at + interval '%1$s',
                    own_expires_at = own_expires_at + interval '%1$s'""".formatted(fixture.age()));
        restoreRedis(redis);
        for (JsonNode object : Inventory.JSON.readTree(fixture.read(Fixture.KUBERNETES))) {
            cluster.client().resource(object.toString()).create();
        }
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Test
    void readsJournalAndSnapshotCompletely() throws Exception {
        try (Store store = stores.journal()) {
            assertObjects(store, "journal");
        }
    }

    @Test
    void readsPostgresObjectStoreCompletely() throws Exception {
        try (Store store = stores.postgresObjects()) {
            assertObjects(store, "postgres-objects");
        }
    }

    @ParameterizedTest
    @EnumSource
    void leasesKeepTheirHoldersEpochsAndScheduledRuns(Stores.Leases kind) throws Exception {
        try (LeaseStore leases = stores.leases(kind)) {
            assertThat(describe(leases)).isEqualTo(expected(kind.name()));
            assertLeasesContinue(leases);
            if (fixture.minor() >= 3) {
                StoredRuns.assertTheyContinue(leases);
            }
        }
    }

    @Test
    void aLeaseThatIsBoundToAPostgresSessionKeepsItsEpoch() throws Exception {
        try (LeaseStore leases = stores.postgresLeases("with_sessions", true)) {
            assertThat(get(leases.read(HELD)).epoch()).isEqualTo(new Epoch(1));
            get(leases.release(HELD, HOLDER, new Epoch(1)));
            assertThat(get(leases.acquire(HELD, NEXT, TTL))).isEqualTo(new LeaseAnswer.Granted(new Epoch(2)));
        }
    }

    @Test
    void readsRaftSnapshotAndLogCompletely() throws Exception {
        try (RaftNode node = stores.raft()) {
            RaftReplica replica = StoredData.leader(node);
            assertThat(describe(replica)).isEqualTo(expected("raft"))
                    .anyMatch(line -> line.startsWith("in-snapshot=größe@"))
                    .anyMatch(line -> line.startsWith("overwritten=second@"));
            assertThat(replica.term()).isGreaterThan(1);
            assertLeasesContinue(replica.leases());
        }
    }

    @Test
    void readsARaftBackup() throws Exception {
        assumeTrue(fixture.minor() >= 6, "the release has no Raft backups");
        List<String> entries = expected("raft").stream().filter(line -> line.contains("@")).toList();
        long revision = RaftBackups.revision(stores.directory().resolve("raft-backup"));
        assertThat(entries).isNotEmpty().allMatch(line -> Long.parseLong(line.replaceAll(".*@", "")) <= revision);
    }

    @Test
    void aGuardsLeaseKeepsEveryField() throws Exception {
        assumeTrue(fixture.minor() >= 2, "0.1.0 has no guard");
        assertThat(new StoredGuardLease(stores.kubernetes()).describe()).contains("HOLDER=100")
                .isEqualTo(expected("guard"));
    }

    @ParameterizedTest
    @EnumSource
    void aFenceStillRejectsOlderEpochs(Stores.Fences kind) throws Exception {
        Fence fence = stores.fence(kind);
        assertThat(get(fence.raise(HELD, NEXT, new Epoch(EPOCH.value() - 1))))
                .isEqualTo(new Fence.Answer(false, EPOCH));
        assertThat(get(fence.raise(HELD, NEXT, EPOCH)).accepted()).as("the epoch of another holder").isFalse();
        assertThat(get(fence.raise(HELD, HOLDER, EPOCH)).accepted()).as("the holder's own epoch").isTrue();
        assertThat(get(fence.raise(HELD, NEXT, EPOCH.next()))).isEqualTo(new Fence.Answer(true, EPOCH.next()));
    }

    private void restoreRedis(RedisServer redis) throws IOException {
        long age = fixture.age().toMillis();
        for (Map.Entry<String, JsonNode> stored : Inventory.JSON.readTree(fixture.read(Fixture.REDIS)).properties()) {
            String key = stored.getKey();
            JsonNode entry = stored.getValue();
            if (entry.has("string")) {
                redis.raw(commands -> commands.set(key, entry.path("string").asText()));
            }
            Map<String, String> hash = new HashMap<>();
            entry.path("hash").forEachEntry((field, value) -> hash.put(field, value.asText()));
            if (entry.at("/hash/until").asLong() > 0) {
                hash.put("until", Long.toString(entry.at("/hash/until").asLong() + age));
            }
            if (!hash.isEmpty()) {
                redis.raw(commands -> commands.hset(key, hash));
            }
            if (entry.has("ttlMillis")) {
                redis.raw(commands -> commands.pexpire(key, entry.path("ttlMillis").asLong()));
            }
        }
    }

    private void assertObjects(Store store, String name) throws Exception {
        assertThat(describe(store)).hasSize(1 + 60).isEqualTo(expected(name));
        long revision = store.latest().revision().value();
        Key key = new Key("pods", "default", "new");
        assertThat(StoredData.commit(store, Change.create(key, StoredData.document(key, "new"))).event().revision()
                .value()).isEqualTo(revision + 1);
    }

    static void assertLeasesContinue(LeaseStore leases) throws Exception {
        assertThat(get(leases.acquire(HELD, NEXT, TTL))).isInstanceOf(LeaseAnswer.Held.class);
        assertThat(get(leases.renew(HELD, HOLDER, EPOCH, TTL))).isInstanceOf(LeaseAnswer.Renewed.class);
        assertThat(get(leases.acquire(RELEASED, NEXT, TTL))).isEqualTo(new LeaseAnswer.Granted(new Epoch(3)));
    }

    private List<String> expected(String name) throws IOException {
        return Files.readAllLines(stores.directory().resolve(name + ".expected"));
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        open.push(resource);
        return resource;
    }
}
