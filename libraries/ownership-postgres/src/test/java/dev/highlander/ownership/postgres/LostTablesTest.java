package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.internal.FailoverWait;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The tables are dropped or emptied on a server that keeps running. Time passes by moving the timeline's row back. */
@Tag("integration")
class LostTablesTest {
    private static final LeaseName LEASE = LeaseName.of("service");
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final String TRUNCATE = "truncate leader_epochs, leader_locks";
    private static final String DROP_TABLES = "drop table leader_epochs, leader_locks";
    private static final String DROP_SCHEMA = "drop schema public cascade; create schema public";

    private final Server server = Server.shared();
    private final String database = server.database();

    @ParameterizedTest
    @ValueSource(strings = {TRUNCATE, DROP_TABLES, DROP_SCHEMA, "drop table leader_locks"})
    void aLossIsRecordedOnceAndAllWaitFromThen(String loss) {
        installLongAgo();
        try (PostgresLeaseStore first = open(true); PostgresLeaseStore second = open(true)) {
            assertThat(acquire(first, "ann")).isInstanceOf(LeaseAnswer.Granted.class);
            Server.call(second.read(LEASE));
            long lost = Server.TIME.nanos();
            server.execute(database, loss);

            assertWaitsSince(lost, first);
            try (PostgresLeaseStore started = open(true)) {
                assertWaitsSince(lost, started);
            }
            passTtl();
            assertThat(acquire(second, "bob")).isInstanceOf(LeaseAnswer.Granted.class);
        }
    }

    @Test
    void aLossIsNoticedAlthoughANewProcessHasRecreatedTheRow() {
        installLongAgo();
        try (PostgresLeaseStore old = open(true)) {
            assertThat(acquire(old, "ann")).isInstanceOf(LeaseAnswer.Granted.class);
            long lost = Server.TIME.nanos();
            server.execute(database, TRUNCATE);
            installLongAgo();
            try (PostgresLeaseStore started = open(true)) {
                Server.call(started.read(LEASE));

                assertWaitsSince(lost, old);
                assertWaitsSince(lost, started);
            }
        }
    }

    @Test
    void aFirstInstallationWaitsOnlyFromTheServersStart() {
        try (PostgresLeaseStore first = open(true); PostgresLeaseStore second = open(true)) {
            Stream.of(first, second, first, second).map(store -> store.read(LEASE)).toList().forEach(Server::call);
        }
        assertThat(
                server.query(database, "select key from leader_epochs where updated_at = pg_postmaster_start_time()"))
                .containsExactly("#timeline-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {TRUNCATE, DROP_TABLES, DROP_SCHEMA, "drop schema public cascade; create schema postgres"})
    void withoutTheRestartWaitTheNextRequestIsGranted(String loss) {
        try (PostgresLeaseStore store = open(false)) {
            acquire(store, "ann");
            server.execute(database, loss);

            assertThat(acquire(store, "bob")).isInstanceOf(LeaseAnswer.Granted.class);
        }
    }

    private void installLongAgo() {
        try (PostgresLeaseStore store = open(true)) {
            Server.call(store.read(LEASE));
        }
        passTtl();
    }

    private void passTtl() {
        server.execute(database, "update leader_epochs set updated_at = updated_at - interval '" + TTL + "'");
    }

    /** After its first poll, the store notices a loss only with the test's next request. */
    private PostgresLeaseStore open(boolean restartWait) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.jdbcUrl(database));
        PostgresLeaseStore store = PostgresLeaseStore.open(
                PostgresLeaseStoreConfig.using(source).restartWait(restartWait)
                        .pollInterval(Duration.ofMinutes(1)).responseTimeout(Duration.ofSeconds(20)).build(),
                Server.TIME);
        await().pollInterval(Duration.ofMillis(10)).until(store::isConnected);
        return store;
    }

    private static void assertWaitsSince(long lost, PostgresLeaseStore store) {
        assertThat(acquire(store, "bob")).isInstanceOfSatisfying(LeaseAnswer.Held.class, held -> {
            assertThat(held.lease()).matches(FailoverWait.Cause.RESTART::delays);
            assertThat(held.lease().remaining()).isGreaterThanOrEqualTo(TTL.minus(Server.TIME.since(lost)));
        });
    }

    private static LeaseAnswer acquire(PostgresLeaseStore store, String holder) {
        return Server.call(store.acquire(LEASE, HolderId.of(holder, "1"), TTL));
    }
}
