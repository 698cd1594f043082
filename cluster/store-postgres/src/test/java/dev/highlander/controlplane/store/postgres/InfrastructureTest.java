package dev.highlander.controlplane.store.postgres;

import static dev.highlander.controlplane.store.contract.Samples.add;
import static dev.highlander.controlplane.store.contract.Samples.document;
import static dev.highlander.controlplane.store.contract.Samples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.testkit.FaultProxy;
import dev.highlander.testsupport.server.AbsentStandby;
import dev.highlander.testsupport.server.PgBouncer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an unreachable standby, silently dropped connections and a connection pooler. */
@Tag("integration")
class InfrastructureTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Server server = Server.shared();

    private static Store open(String database, int port) {
        return PostgresStore.open(Server.config(database, port).answerTimeout(Duration.ofMillis(600))
                .patience(Duration.ofMillis(1500)).startPatience(LONG).build(), StoreOptions.defaults());
    }

    private static CompletableFuture<Outcome> create(Store store, String name) {
        return store.commit(Change.create(key("default", name), document(name)));
    }

    private static void assertWritesSoon(Store store) {
        await().atMost(LONG).ignoreException(CompletionException.class).untilAsserted(
                () -> assertThat(create(store, UUID.randomUUID().toString()).join())
                        .isInstanceOf(Outcome.Committed.class));
    }

    private static void assertRejectsWithoutPilingUp(Store store, AbsentStandby standby, String database) {
        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(create(store, "later-" + i)::join).hasCauseInstanceOf(StoreException.class);
        }
        await().atMost(LONG).untilAsserted(() -> assertThatThrownBy(create(store, "last")::join)
                .hasMessageContaining("commits are waiting for a synchronous standby"));
        await().atMost(LONG).until(() -> standby.waiting(database) == 1);
    }

    private String databaseWithStatementTimeout() {
        String database = server.database();
        server.execute(database, "alter database " + database + " set statement_timeout = 300; alter database "
                + database + " set client_min_messages = error");
        return database;
    }

    @Test
    @Tag("long")
    void withAStatementTimeoutAndNoStandbyAWriteIsNeitherAcknowledgedNorShown() {
        String database = databaseWithStatementTimeout();
        try (Store store = open(database, server.port())) {
            try (AbsentStandby standby = new AbsentStandby(server)) {
                assertThatThrownBy(create(store, "a")::join).hasMessageContaining("it is not known whether");
                assertRejectsWithoutPilingUp(store, standby, database);
                assertThat(store.view().revision()).isEqualTo(Revision.ZERO);
            }
            assertWritesSoon(store);
        }
    }

    @Test
    @Tag("long")
    void norIsItAcknowledgedBehindPgBouncerWhereTheTimeoutCancelsTheWait(@TempDir Path folder) throws IOException {
        String database = databaseWithStatementTimeout();
        try (PgBouncer pooler = new PgBouncer(server, folder); Store store = open(database, pooler.port())) {
            try (AbsentStandby standby = new AbsentStandby(server)) {
                assertThatThrownBy(create(store, "a")::join).hasMessageContaining("it is not known whether");
                assertRejectsWithoutPilingUp(store, standby, database);
            }
            assertWritesSoon(store);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_terminate_backend", "pg_cancel_backend"})
    void aWriteWhoseWaitIsEndedIsAcknowledgedOnlyWhenTheStandbyIsBack(String function) throws Exception {
        String database = server.database();
        try (Store store = server.open(database, config -> config.answerTimeout(LONG).patience(LONG),
                StoreOptions.defaults())) {
            CompletableFuture<Outcome> write;
            try (AbsentStandby standby = new AbsentStandby(server)) {
                write = create(store, "a");
                standby.interrupt(database, function);
                await("the batch is visible, and its confirmation waits").atMost(LONG)
                        .until(() -> store.latest().revision().value() == 1 && standby.waiting(database) == 1);
                assertThat(write).isNotDone();
            }
            assertThat(write.get(60, TimeUnit.SECONDS)).isInstanceOf(Outcome.Committed.class);
        }
    }

    /** The waits that follow the append's own are those of its confirmations. */
    @Test
    void aWriteIsNotAcknowledgedHoweverManyOfItsWaitsAreCancelled() throws Exception {
        String database = server.database();
        try (Store store = server.open(database, config -> config.answerTimeout(LONG).patience(LONG),
                StoreOptions.defaults())) {
            CompletableFuture<Outcome> write;
            try (AbsentStandby standby = new AbsentStandby(server)) {
                write = create(store, "a");
                for (int cancellation = 0; cancellation < 4; cancellation++) {
                    standby.interrupt(database, "pg_cancel_backend");
                    await().atMost(LONG).until(() -> write.isDone() || standby.waiting(database) > 0);
                    assertThat(write).isNotDone();
                }
            }
            assertThat(write.get(60, TimeUnit.SECONDS)).isInstanceOf(Outcome.Committed.class);
        }
    }

    @Test
    @Tag("long")
    void twoServersWorkBehindPgBouncerInASchemaOfTheSearchPath(@TempDir Path folder) throws Exception {
        String database = server.emptyDatabase();
        try (PgBouncer pooler = new PgBouncer(server, folder)) {
            // Without periodic polling, the other server must detect the changes by other means.
            PostgresStoreConfig config = Server.config(database, pooler.port())
                    .properties(Map.of("currentSchema", "own"))
                    .answerTimeout(LONG).pollInterval(Duration.ofMinutes(1)).build();
            StoreOptions options = StoreOptions.defaults().writing(4096, 1000);
            try (Store one = PostgresStore.open(config, options); Store other = PostgresStore.open(config, options)) {
                for (int i = 0; i < 30; i++) {
                    add(i % 2 == 0 ? one : other, key("default", "n" + i));
                }
                await().atMost(Duration.ofSeconds(30)).until(() -> one.view().revision().value() == 30);
                await().atMost(LONG).until(() -> !server
                        .query(database, "select revision from own.highlander_snapshots where finished is not null")
                        .isEmpty());
                assertThat(one.statistics().writes().failure()).isNull();
            }
            try (Store restarted = PostgresStore.open(config, options)) {
                assertThat(restarted.statistics().entries()).isEqualTo(30);
            }
        }
    }

    @Test
    @Tag("long")
    void aWriteLargerThanTheSocketsBuffersDoesNotHangOnADeadConnection() throws Exception {
        try (FaultProxy proxy = new FaultProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
                Store store = open(server.database(), proxy.port())) {
            assertWritesSoon(store);
            proxy.silence(FaultProxy.Direction.values());
            Document small = document("a");

            CompletableFuture<Outcome> write = store.commit(
                    Change.create(key("default", "a"), new Document(small.head(), new byte[16 << 20], small.index())));

            assertThatThrownBy(() -> write.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(StoreException.class);
            proxy.heal();
            assertWritesSoon(store);
        }
    }
}
