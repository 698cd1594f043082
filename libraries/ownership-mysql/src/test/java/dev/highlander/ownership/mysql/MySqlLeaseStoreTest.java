package dev.highlander.ownership.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Highlander;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.JdbcLeaseStoreContract;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseLock;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.EphemeralLeases;
import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.time.ManualTime;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.MariaDbServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mariadb.jdbc.MariaDbDataSource;

/** The contracts on a real MariaDB. Time passes by moving the rows' expiry back, except in the test of the server's clock. */
@SuppressWarnings("NullAway.Init") // set before all tests
@Tag("integration")
class MySqlLeaseStoreTest extends JdbcLeaseStoreContract {
    private static final HolderId ANN = HolderId.of("ann", "1");
    private static final HolderId BOB = HolderId.of("bob", "1");

    private static MariaDbServer server;
    private static HikariDataSource pool;
    private static MySqlLeaseStore store;
    @AutoClose
    private static final SystemTime time = new SystemTime("test-time");

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = new MariaDbServer(folder);
        pool = new HikariDataSource();
        pool.setJdbcUrl(server.url());
        pool.setMaximumPoolSize(1);
        pool.setAutoCommit(false);
        store = MySqlLeaseStore.open(pool, time);
        store.read(LeaseName.of("any")).toCompletableFuture().join();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            store.close();
            pool.close();
            server.close();
        }
    }

    @Override
    protected JdbcLeaseStore store() {
        return store;
    }

    @Override
    protected DataSource pool() {
        return pool;
    }

    @Override
    protected String url() {
        return server.url();
    }

    @Override
    protected JdbcLeaseStore openOn(DataSource source) {
        return MySqlLeaseStore.open(source, time);
    }

    @Override
    protected String lockRow(LeaseName name) {
        return "select * from highlander_leases where name = '" + name.value() + "' for update";
    }

    @Override
    protected String loseAccess() {
        return "use information_schema";
    }

    @Override
    protected String makeReadOnly() {
        return "set session transaction read only";
    }

    @Override
    protected String table() {
        return "highlander_leases";
    }

    @Override
    protected void pass(Duration duration) {
        server.execute("update highlander_leases set until_micros = until_micros - " + duration.toNanos() / 1000);
    }

    @Test
    void aLeaseExpiresByTheServersClockInAnyTimeZone() {
        LeaseName lease = LeaseName.of("clock");
        try (MySqlLeaseStore east = MySqlLeaseStore.open(server.url() + "&initSql=set time_zone='+09:00'", time)) {
            long sent = time.nanos();
            east.acquire(lease, ANN, Duration.ofMillis(400)).toCompletableFuture().join();

            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> store.acquire(lease, BOB, ttl()).toCompletableFuture()
                            .join() instanceof LeaseAnswer.Granted);

            assertThat(time.since(sent)).isGreaterThanOrEqualTo(Duration.ofMillis(400));
        }
    }

    @Test
    void exactlyOneRacingStoreWinsEachEpoch() {
        LeaseName lease = LeaseName.of("race");
        List<MySqlLeaseStore> stores = IntStream.range(0, 4).mapToObj(i -> MySqlLeaseStore.open(server.url(), time))
                .toList();
        for (int round = 1; round <= 20; round++) {
            String token = "t" + round;
            List<CompletableFuture<LeaseAnswer>> answers = IntStream.range(0, stores.size())
                    .mapToObj(
                            i -> stores.get(i).acquire(lease, HolderId.of("n" + i, token), ttl()).toCompletableFuture())
                    .toList();

            assertThat(answers.stream().map(CompletableFuture::join).filter(LeaseAnswer.Granted.class::isInstance))
                    .containsExactly(new LeaseAnswer.Granted(new Epoch(round)));
            pass(ttl());
        }
        stores.forEach(MySqlLeaseStore::close);
    }

    @Test
    void namesThatDifferInCaseAreDifferentLeasesAndHoldersKeepTheirCharacters() {
        HolderId holder = HolderId.of("😀".repeat(253), "t".repeat(64));
        store.acquire(LeaseName.of("Case"), holder, ttl()).toCompletableFuture().join();

        assertThat(store.read(LeaseName.of("case")).toCompletableFuture().join().isFree()).isTrue();
        assertThat(store.read(LeaseName.of("Case")).toCompletableFuture().join().holder()).isEqualTo(holder);
    }

    @Test
    void connectionsThatTheServerEndedAreReplacedWithoutAFailure() throws SQLException {
        store.read(LeaseName.of("idle")).toCompletableFuture().join();
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet others = statement
                        .executeQuery("select id from information_schema.processlist where id <> connection_id()")) {
            while (others.next()) {
                // Another test's connection may have gone by now.
                server.execute("begin not atomic declare continue handler for 1094 begin end; kill " + others.getLong(1)
                        + "; end");
            }
        }

        assertThat(store.read(LeaseName.of("idle")).toCompletableFuture().join().isFree()).isTrue();
    }

    @Test
    void theEntryPointFindsTheStoreByUrlAndByDataSource() throws Exception {
        try (Highlander byUrl = Highlander.connect(server.url()); Highlander byPool = Highlander.connect(pool)) {
            byUrl.awaitLeadership("entry");

            assertThat(byPool.tryLock("entry")).isEmpty();
        }
    }

    @Test
    void aServerThatStartedWithoutTheDataIsWaitedOutFromItsStart() {
        LeaseName lease = LeaseName.of("restart");
        Duration hours = Duration.ofHours(2);
        server.execute("create database emptied");
        try (MySqlLeaseStore waiting = MySqlLeaseStore.open(server.url().replaceFirst("(:[0-9]+)/[^?]*", "$1/emptied"),
                true, time)) {
            // The first request records the start, and the second reads that record.
            for (int i = 0; i < 2; i++) {
                assertThat(waiting.acquire(lease, ANN, hours).toCompletableFuture().join()).isInstanceOfSatisfying(
                        LeaseAnswer.Held.class,
                        held -> assertThat(held.lease().successor()).isEqualTo("store-restart"));
            }
            server.execute("update emptied.highlander_leases set until_micros = until_micros - 300000000");

            assertThat(waiting.acquire(lease, ANN, hours).toCompletableFuture().join())
                    .isInstanceOf(LeaseAnswer.Granted.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"drop, false", "truncate, false", "truncate, true"})
    void aLostTableIsWaitedOutFromWhenThatIsNoticed(String loss, boolean newProcessIsFirst) {
        LeaseName lease = LeaseName.of("lost");
        Duration ttl = FailoverWait.LONGEST;
        String database = loss + "_" + newProcessIsFirst;
        String passTtl = "update " + database + ".highlander_leases set until_micros = until_micros - "
                + ttl.toNanos() / 1000;
        server.execute("create database " + database);
        String url = server.url().replace("shop", database);
        // On a clock that stands, the stores send no heartbeats.
        try (MySqlLeaseStore old = MySqlLeaseStore.open(url, true, new ManualTime());
                MySqlLeaseStore started = MySqlLeaseStore.open(url, true, new ManualTime())) {
            old.read(lease).toCompletableFuture().join();
            server.execute(passTtl);
            assertThat(old.acquire(lease, ANN, ttl).toCompletableFuture().join())
                    .isInstanceOf(LeaseAnswer.Granted.class);
            long lost = time.nanos();
            server.execute(loss + " table " + database + ".highlander_leases");
            if (newProcessIsFirst) {
                started.read(lease).toCompletableFuture().join();
                server.execute(passTtl);
            }

            for (MySqlLeaseStore each : List.of(old, started)) {
                assertThat(each.acquire(lease, BOB, ttl).toCompletableFuture().join()).isInstanceOfSatisfying(
                        LeaseAnswer.Held.class,
                        held -> assertThat(held.lease().remaining())
                                .isGreaterThanOrEqualTo(ttl.minus(time.since(lost))));
            }
            server.execute(passTtl);
            assertThat(old.acquire(lease, BOB, ttl).toCompletableFuture().join())
                    .isInstanceOf(LeaseAnswer.Granted.class);
        }
    }

    @Test
    void withoutTheRestartWaitADroppedTableCostsNoRequest() {
        LeaseName lease = LeaseName.of("dropped");
        server.execute("create database cleaned");
        try (MySqlLeaseStore own = MySqlLeaseStore.open(server.url().replace("shop", "cleaned"), false, time)) {
            own.acquire(lease, ANN, ttl()).toCompletableFuture().join();
            server.execute("drop table cleaned.highlander_leases");

            assertThat(own.acquire(lease, BOB, ttl()).toCompletableFuture().join())
                    .isInstanceOf(LeaseAnswer.Granted.class);
        }
    }

    @Test
    void anotherServerGrantsNothingForOneTtl() {
        LeaseName lease = LeaseName.of("failover");
        store.read(lease).toCompletableFuture().join();
        server.execute("set global server_id = 2");
        assertThat(store.acquire(lease, ANN, ttl()).toCompletableFuture().join()).isInstanceOf(LeaseAnswer.Held.class);
        pass(ttl());
        assertThat(store.acquire(lease, ANN, ttl()).toCompletableFuture().join())
                .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
        pass(FailoverWait.LONGEST);
    }

    @Test
    void aReplicaThatLacksTheTableGetsOneAndGrantsNothingForOneTtl() {
        LeaseName lease = LeaseName.of("forgotten");
        server.execute("create database lagging");
        try (MySqlLeaseStore own = MySqlLeaseStore.open(server.url().replace("shop", "lagging"), time)) {
            own.acquire(lease, ANN, ttl()).toCompletableFuture().join();
            server.execute("drop table lagging.highlander_leases");
            server.execute("set global server_id = @@server_id + 100");

            assertThat(await().ignoreExceptions()
                    .until(() -> own.acquire(lease, BOB, ttl()).toCompletableFuture().join(), Objects::nonNull))
                    .isInstanceOf(LeaseAnswer.Held.class);
        } finally {
            // The other tests' store has to get past this failover too.
            store.read(lease).toCompletableFuture().join();
            pass(FailoverWait.LONGEST);
        }
    }

    @Test
    void anUnusedEphemeralRowIsDeletedAndItsEpochStillGrows() throws InterruptedException {
        Epoch first = lock("order/1.ephemeral");
        pass(EphemeralLeases.RETENTION.plusMinutes(1));
        lock("order/2.ephemeral");
        assertThat(store.read(LeaseName.of("order/1.ephemeral")).toCompletableFuture().join().epoch())
                .isEqualTo(Epoch.NONE);
        assertThat(lock("order/1.ephemeral")).isGreaterThan(first);
    }

    @Test
    void writesUseAnIsolationLevelThatABinaryLogOfStatementsAccepts() throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.url());
                MySqlLeaseStore own = MySqlLeaseStore.open(new MariaDbDataSource(server.url()) {
                    @Override
                    public Connection getConnection() {
                        return connection;
                    }
                }, time)) {
            own.advance(LeaseName.of("level"), new Epoch(1)).toCompletableFuture().join();
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_REPEATABLE_READ);
        }
    }

    @Test
    void aSettingThatLosesCommitsIsFound() throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.url())) {
            assertThat(ServerAdvice.unsafeSettings(connection)).isEmpty();
            server.execute("set global innodb_flush_log_at_trx_commit = 2");
            assertThat(ServerAdvice.unsafeSettings(connection)).containsExactly("innodb_flush_log_at_trx_commit=2");
        }
    }

    @Test
    void failuresDoNotShowThePassword() {
        assertThatThrownBy(() -> MySqlLeaseStore.open("jdbc:mysql://127.0.0.1/shop?password=secret", time))
                .hasMessageContaining("mysql-connector-j").hasMessageNotContaining("secret");
        for (String malformed : List.of("jdbc:mariadb://app:secret@127.0.0.1/shop",
                "jdbc:mariadb:/127.0.0.1/shop?password=secret")) {
            assertThatThrownBy(() -> MySqlLeaseStore.open(malformed, time)).hasMessageContaining("cannot parse")
                    .hasMessageNotContaining("secret").hasNoCause();
        }
        try (MySqlLeaseStore missing = MySqlLeaseStore.open(server.url().replace("shop", "absent") + "&password=secret",
                time)) {
            assertThatThrownBy(() -> missing.read(LeaseName.of("any")).toCompletableFuture().join()).cause()
                    .isInstanceOf(LeaseStoreException.class).hasMessageContaining("absent")
                    .hasMessageNotContaining("secret");
        }
    }

    private static Epoch lock(String name) throws InterruptedException {
        try (Highlander highlander = Highlander.connect(server.url());
                LeaseLock lock = highlander.tryLock(name).orElseThrow()) {
            return lock.ownership().epoch();
        }
    }
}
