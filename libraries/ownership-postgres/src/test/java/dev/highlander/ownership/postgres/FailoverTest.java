package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.ElectorState;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LocalFence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** A server that is restarted as a standby and promoted begins a new timeline, as after a failover. */
@Tag("integration")
class FailoverTest {
    private static final LeaseName LEASE = LeaseName.of("service");
    private static final Duration TTL = Duration.ofSeconds(50);

    @Test
    void aNewTimelineGrantsNothingForOneTtlButRenews(@TempDir Path folder) throws Exception {
        try (Server server = Server.in(folder)) {
            String database = server.database();
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setUrl(server.jdbcUrl(database));
            try (PostgresLeaseStore own = server.open(database);
                    PostgresLeaseStore pooled = PostgresLeaseStore.open(PostgresLeaseStoreConfig.using(source).build(),
                            Server.TIME)) {
                HolderId ann = HolderId.of("ann", "1");
                LeaseName kept = LeaseName.of("kept");
                Server.call(own.acquire(kept, ann, TTL));
                Server.call(pooled.acquire(LEASE, ann, TTL));
                Server.call(pooled.release(LEASE, ann, new Epoch(1)));

                server.stop();
                Files.createFile(folder.resolve("data/standby.signal"));
                server.startAgain();
                server.execute(database, "select pg_promote()");

                for (PostgresLeaseStore store : List.of(own, pooled)) {
                    assertThat(acquire(store)).isInstanceOf(LeaseAnswer.Held.class);
                }
                assertThat(Server.call(own.renew(kept, ann, new Epoch(1), TTL))).isEqualTo(new LeaseAnswer.Renewed());
            }
            server.execute(database, "update leader_epochs set updated_at = updated_at - interval '50 seconds'");
            try (PostgresLeaseStore later = server.open(database)) {
                assertThat(acquire(later)).isEqualTo(new LeaseAnswer.Granted(new Epoch(2)));
            }
        }
    }

    @Test
    @Tag("long")
    void aServerThatComesBackEmptyGetsItsTablesAgainAndIsWaitedOut(@TempDir Path folder) throws Exception {
        try (Server server = Server.in(folder)) {
            String database = server.database();
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setUrl(server.jdbcUrl(database));
            try (PostgresLeaseStore own = server.open(database, config -> config.restartWait(true));
                    PostgresLeaseStore pooled = PostgresLeaseStore.open(
                            PostgresLeaseStoreConfig.using(source).restartWait(true).build(), Server.TIME)) {
                List<PostgresLeaseStore> stores = List.of(own, pooled);
                assertThat(stores).map(FailoverTest::acquire).hasOnlyElementsOfType(LeaseAnswer.Held.class);

                server.execute(database, "update leader_epochs set updated_at = updated_at - interval '1 hour'");
                restart(server, database);
                assertThat(stores).map(FailoverTest::acquire).hasOnlyElementsOfType(LeaseAnswer.Granted.class);

                server.execute(database, "drop schema public cascade; create schema public");
                restart(server, database);
                assertThat(stores).map(FailoverTest::acquire).hasOnlyElementsOfType(LeaseAnswer.Held.class);
            }
        }
    }

    @Test
    void anElectorThatWaitsOutAForgottenOwnerUntiesTheLeaseFromItsSession() {
        Server server = Server.shared();
        String database = server.database();
        LocalFence fence = new LocalFence();
        fence.require(LEASE, new Epoch(7));
        try (PostgresLeaseStore store = server.openWatching(database);
                Elector elector = Elector.runWhileOwner(ElectorConfig.builder("service", "ann").ttl(TTL).build(),
                        ElectorContext.of(store, Server.TIME).withFence(fence), ownership -> {})) {
            await().until(() -> elector.status().state() == ElectorState.REGRESSED);
            await().until(() -> server.query(database, "select session from leader_locks").equals(List.of("null")));
        }
    }

    @Test
    void aGrantThatShowsLostDataIsNeverTiedToTheSession() {
        Server server = Server.shared();
        String database = server.database();
        LeaseName other = LeaseName.of("other");
        HolderId bob = HolderId.of("bob", "1");
        String tied = "select key from leader_locks where session is not null";
        try (PostgresLeaseStore first = server.openWatching(database);
                PostgresLeaseStore second = server.openWatching(database)) {
            Server.call(first.acquire(LEASE, HolderId.of("ann", "1"), TTL));
            assertThat(Server.call(second.acquire(LEASE, bob, TTL))).isInstanceOf(LeaseAnswer.Held.class);
            await().until(() -> server.query(database, "select id from leader_sessions").size() == 2);
            server.execute(database, "truncate leader_locks, leader_epochs");

            assertThat(Server.call(second.submit(
                    List.of(new LeaseRequest.Acquire(LEASE, bob, TTL), new LeaseRequest.Acquire(other, bob, TTL)))))
                    .containsOnly(new LeaseAnswer.Granted(new Epoch(1)));
            assertThat(server.query(database, tied)).containsExactly("other");

            Server.call(second.renew(LEASE, bob, new Epoch(1), TTL));
            Server.call(second.acquire(other, bob, TTL));
            assertThat(server.query(database, tied)).containsExactly("service");
        }
    }

    /** The store tells servers apart by the second of their start. */
    private static void restart(Server server, String database) throws IOException {
        await().until(() -> server.query(database, "select (now() - pg_postmaster_start_time() > '1 second')::text")
                .equals(List.of("true")));
        server.stop();
        server.startAgain();
    }

    private static LeaseAnswer acquire(PostgresLeaseStore store) {
        return await().atMost(Duration.ofSeconds(30)).ignoreExceptions()
                .until(() -> Server.call(store.acquire(LEASE, HolderId.of("bob", "1"), TTL)), Objects::nonNull);
    }
}
