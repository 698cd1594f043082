package dev.highlander.ownership.postgres;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.BorrowedConnection;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store on an application's pool of one connection, with settings that do not suit it. */
@Tag("integration")
class DataSourceTest {
    private static final LeaseName LEASE = LeaseName.of("tenant/default");
    private static final HolderId ANN = HolderId.of("ann", "1");

    private final Server server = Server.shared();
    private final String database = server.database();
    @AutoClose
    private final HikariDataSource pool = pool(1);

    @Test
    void leasesAreCommittedAndExcludeAStoreWithItsOwnConnections() {
        try (PostgresLeaseStore borrowing = open(pool);
                PostgresLeaseStore own = server.open(database, config -> config.responseTimeout(ofSeconds(20)))) {
            assertThat(Server.call(borrowing.acquire(LEASE, ANN, ofMinutes(1))))
                    .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
            assertThat(Server.call(own.acquire(LEASE, HolderId.of("bob", "1"), ofMinutes(1))))
                    .isInstanceOf(LeaseAnswer.Held.class);
            assertThat(borrowing.isConnected()).isTrue();
            assertThat(server.query(database, "select session from leader_locks")).containsExactly("null");
        }
        assertThat(pool.isClosed()).isFalse();
    }

    @Test
    void aConnectionIsReturnedAsItWasFound() throws SQLException {
        try (Connection connection = pool.getConnection()) {
            // The pool would reset it by itself, so the driver's own connection is borrowed here.
            Connection driver = connection.unwrap(Connection.class);
            Connection unclosable = (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[]{Connection.class},
                    (proxy, method,
                            arguments) -> method.getName().equals("close") ? null : method.invoke(driver, arguments));
            driver.setNetworkTimeout(Runnable::run, 123_000);

            try (BorrowedConnection borrowed = BorrowedConnection.of(unclosable, ofSeconds(20))) {
                assertThat(borrowed.connection().getAutoCommit()).isTrue();
                assertThat(borrowed.connection().getTransactionIsolation())
                        .isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
            }

            assertThat(driver.getAutoCommit()).isFalse();
            assertThat(driver.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
            assertThat(driver.getNetworkTimeout()).isEqualTo(123_000);
        }
    }

    @Test
    void aWaitingCandidateFindsAReleaseLongBeforeTheLeaseWouldExpire() throws Exception {
        try (LeaseManager ann = ownerships("ann"); LeaseManager bob = ownerships("bob")) {
            ann.take("task");
            assertThat(bob.take("task", ofSeconds(0))).isEmpty();
            await().until(() -> bob.status().firstEntry().getValue().owner() != null);

            Server.call(ann.leave("task"));

            assertThat(bob.take("task", ofSeconds(30)))
                    .hasValueSatisfying(held -> assertThat(held.epoch()).isEqualTo(new Epoch(2)));
        }
    }

    @Test
    void concurrentMigrationsGrantLeaseOnce() {
        try (HikariDataSource wide = pool(6)) {
            List<PostgresLeaseStore> stores = new ArrayList<>();
            List<CompletionStage<LeaseAnswer>> answers = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                stores.add(open(wide));
                answers.add(stores.getLast().acquire(LEASE, HolderId.of("asker-" + i, "1"), ofMinutes(2)));
            }

            assertThat(answers.stream().map(Server::call)).filteredOn(LeaseAnswer.Granted.class::isInstance).hasSize(1);
            stores.forEach(PostgresLeaseStore::close);
        }
    }

    @Test
    void theTablesGoIntoTheSchemaOfThePool() {
        server.execute(database, "create schema shop");
        pool.setSchema("shop");
        pool.setAutoCommit(true);
        try (PostgresLeaseStore store = open(pool)) {
            Server.call(store.read(LEASE));
        }
        assertThat(server.query(database, "select distinct schemaname from pg_tables where tablename like 'leader%'"))
                .containsExactly("shop");
    }

    @Test
    void aPoolThatFailsIsNamed() {
        pool.close();
        try (PostgresLeaseStore store = open(pool)) {
            assertThatThrownBy(() -> Server.call(store.read(LEASE))).isInstanceOf(LeaseStoreException.class)
                    .hasMessageContaining("DataSource(com.zaxxer.hikari.HikariDataSource)")
                    .hasMessageContaining("closed");
            assertThat(store.isConnected()).isFalse();
        }
    }

    private HikariDataSource pool(int size) {
        HikariDataSource source = new HikariDataSource();
        source.setJdbcUrl("jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?user=postgres");
        source.setMaximumPoolSize(size);
        source.setAutoCommit(false);
        source.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        return source;
    }

    private static PostgresLeaseStore open(HikariDataSource source) {
        return PostgresLeaseStore.open(PostgresLeaseStoreConfig.using(source).responseTimeout(ofSeconds(20)).build(),
                Server.TIME);
    }

    private LeaseManager ownerships(String holder) {
        return LeaseManager.over(open(pool), Server.TIME).as(holder).with(config -> config.ttl(ofMinutes(10))).open();
    }
}
