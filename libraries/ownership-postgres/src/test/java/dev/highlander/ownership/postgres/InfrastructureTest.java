package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.testsupport.server.AbsentStandby;
import dev.highlander.testsupport.server.PgBouncer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby that is away, connections that die in silence, and a pooler. */
@Tag("long")
class InfrastructureTest {
    private static final LeaseName LEASE = LeaseName.of("a");
    private static final HolderId ANN = HolderId.of("ann", "1");
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Server server = Server.shared();
    private final String database = server.database();

    private static void assertGrantsSoon(PostgresLeaseStore store) {
        await().atMost(LONG).ignoreException(LeaseStoreException.class).untilAsserted(
                () -> assertThat(Server.call(store.acquire(LEASE, ANN, TTL))).isInstanceOf(LeaseAnswer.Granted.class));
    }

    @Test
    void aGrantWhoseWaitForTheStandbyIsCancelledIsNoGrant() {
        server.execute(database, "alter database " + database + " set client_min_messages = error");
        try (PostgresLeaseStore store = server.open(database, config -> config.responseTimeout(LONG))) {
            Server.call(store.read(LEASE));
            try (AbsentStandby standby = new AbsentStandby(server)) {
                CompletionStage<LeaseAnswer> answer = store.acquire(LEASE, ANN, TTL);
                standby.interrupt(database, "pg_cancel_backend");

                assertThatThrownBy(() -> Server.call(answer)).hasMessageContaining("standby has not confirmed");
            }
            assertGrantsSoon(store);
        }
    }

    @Test
    void backendsDoNotPileUpWhileTheStandbyIsAway() {
        try (PostgresLeaseStore store = server.open(database,
                config -> config.responseTimeout(Duration.ofMillis(400)))) {
            assertGrantsSoon(store);
            try (AbsentStandby standby = new AbsentStandby(server)) {
                for (int i = 0; i < 10; i++) {
                    LeaseName other = LeaseName.of("other-" + i);
                    assertThatThrownBy(() -> Server.call(store.acquire(other, ANN, TTL)))
                            .isInstanceOf(LeaseStoreException.class);
                }

                assertThat(standby.waiting(database)).as("one for each connection").isLessThanOrEqualTo(2);
                await().atMost(LONG)
                        .untilAsserted(() -> assertThatThrownBy(() -> Server.call(store.acquire(LEASE, ANN, TTL)))
                                .hasMessageContaining("commits are waiting for a synchronous standby"));
            }
            assertGrantsSoon(store);
        }
    }

    @Test
    void connectionsThatDieInSilenceAreReplaced() throws IOException {
        try (TcpProxy proxy = new TcpProxy(server.port());
                PostgresLeaseStore store = PostgresLeaseStore.open(PostgresLeaseStoreConfig
                        .builder("postgres://postgres@127.0.0.1:" + proxy.port() + "/" + database)
                        .responseTimeout(Duration.ofMillis(500)).heartbeat(Duration.ofMillis(200)).build(),
                        Server.TIME)) {
            assertGrantsSoon(store);
            AtomicInteger wakeUps = new AtomicInteger();
            try (var _ = store.changes(List.of(LEASE), _ -> wakeUps.incrementAndGet())) {
                proxy.drop();
                wakeUps.set(0);

                assertGrantsSoon(store);
                await("a new session wakes everybody").atMost(LONG).until(() -> wakeUps.get() > 0);
            }
        }
    }

    @Test
    void theStoreWorksBehindPgBouncer(@TempDir Path folder) throws IOException {
        try (PgBouncer pooler = new PgBouncer(server, folder);
                PostgresLeaseStore store = PostgresLeaseStore.open(PostgresLeaseStoreConfig
                        .builder("postgres://postgres@127.0.0.1:" + pooler.port() + "/" + database + "?search_path=own")
                        .responseTimeout(LONG).build(), Server.TIME)) {
            for (int i = 0; i < 20; i++) {
                assertThat(Server.call(store.acquire(LEASE, ANN, TTL)))
                        .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
            }
            assertThat(server.query(database, "select holder from own.leader_locks")).containsExactly("ann");
        }
    }
}
