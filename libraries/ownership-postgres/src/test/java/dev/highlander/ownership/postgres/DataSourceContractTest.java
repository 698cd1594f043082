package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Highlander;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.JdbcLeaseStoreContract;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseTable;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contracts on an application's pool, where the store has a fast path. Time passes by moving the rows' expiry back. */
@Tag("integration")
class DataSourceContractTest extends JdbcLeaseStoreContract {
    private static final String database = Server.shared().database();
    private static final String url = "jdbc:postgresql://127.0.0.1:" + Server.shared().port() + "/" + database
            + "?user=postgres";
    private static final HikariDataSource pool = newPool(1);
    private static final PostgresLeaseStore store = open(pool);

    @AfterAll
    static void close() {
        store.close();
        pool.close();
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
        return url;
    }

    @Override
    protected JdbcLeaseStore openOn(DataSource source) {
        return PostgresLeaseStore.open(
                PostgresLeaseStoreConfig.using(source).responseTimeout(Duration.ofSeconds(4)).build(), Server.TIME);
    }

    @Override
    protected String lockRow(LeaseName name) {
        return "select * from leader_locks where key = '" + name.value() + "' for update";
    }

    @Override
    protected String loseAccess() {
        return "set role pg_signal_backend";
    }

    @Override
    protected String makeReadOnly() {
        return "set session characteristics as transaction read only";
    }

    @Override
    protected String table() {
        return "leader_epochs";
    }

    @Override
    protected Duration ttl() {
        return Duration.ofMinutes(1);
    }

    @Override
    protected void pass(Duration duration) {
        String back = " - interval '" + duration.toMillis() + " milliseconds'";
        Server.shared().execute(database,
                "update leader_locks set expires_at = expires_at" + back + ", own_expires_at = own_expires_at" + back);
    }

    @Test
    void batchesOfAcquiresAndReleasesComeOutAsInTheReferenceTable() {
        SplittableRandom random = new SplittableRandom(38);
        LeaseTable reference = new LeaseTable();
        for (int round = 0; round < 150; round++) {
            List<LeaseRequest> batch = new ArrayList<>();
            for (int i = 4; i > 0; i--) {
                LeaseName lease = LeaseName.of("model/" + i);
                HolderId holder = HolderId.of("ann", "t" + random.nextInt(3));
                Epoch epoch = ((LeaseAnswer.State) reference.apply(new LeaseRequest.Read(lease), 0)).lease().epoch();
                batch.add(random.nextBoolean()
                        ? new LeaseRequest.Acquire(lease, holder, Duration.ofHours(1))
                        : new LeaseRequest.Release(lease, holder, random.nextInt(5) == 0 ? epoch.next() : epoch, null,
                                Duration.ZERO));
            }

            assertThat(Server.call(store.submit(batch)).stream().map(DataSourceContractTest::withoutTime))
                    .as("round %d", round)
                    .containsExactlyElementsOf(
                            batch.stream().map(step -> withoutTime(reference.apply(step, 0))).toList());
        }
        assertThat(Server.shared().query(database,
                "select key from leader_locks l join leader_epochs e using (key) where key like 'model/%'"
                        + " and l.epoch > 3 and e.epoch = l.epoch and e.claim = l.holder || '#' || l.token"))
                .hasSize(4);
    }

    @Test
    void keepsOneConnectionOfUnknownPoolForRenewals() throws SQLException {
        try (HikariDataSource two = newPool(2)) {
            DataSource unknown = (DataSource) Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[]{DataSource.class},
                    (proxy, method, arguments) -> method.getName().equals("isWrapperFor")
                            ? false
                            : method.invoke(two, arguments));
            try (PostgresLeaseStore keeping = open(unknown)) {
                Server.call(keeping.read(LeaseName.of("unknown")));
                try (Connection ignored = two.getConnection()) {
                    assertThat(two.getHikariPoolMXBean().getActiveConnections()).isEqualTo(2);
                    assertThat(Server.call(keeping.read(LeaseName.of("unknown"))).isFree()).isTrue();
                }
            }
        }
    }

    @Test
    void theEntryPointFindsTheStoreByUrlAndByDataSource() throws Exception {
        try (Highlander byUrl = Highlander.connect(url); Highlander byPool = Highlander.connect(pool)) {
            byUrl.awaitLeadership("entry");

            assertThat(byPool.tryLock("entry")).isEmpty();
        }
    }

    private static String withoutTime(LeaseAnswer answer) {
        return answer.toString().replaceAll("remaining=[^]]*", "");
    }

    private static HikariDataSource newPool(int size) {
        HikariDataSource source = new HikariDataSource();
        source.setJdbcUrl(url);
        source.setMaximumPoolSize(size);
        return source;
    }

    private static PostgresLeaseStore open(DataSource source) {
        return PostgresLeaseStore.open(
                PostgresLeaseStoreConfig.using(source).responseTimeout(Duration.ofSeconds(20)).build(),
                Server.TIME);
    }
}
