package dev.highlander.ownership;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.time.ManualTime;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store on an application's data source must do, beyond what every store does. */
public abstract class JdbcLeaseStoreContract extends LeaseStoreContract {
    private final LeaseName lease = LeaseName.of("jdbc/" + UUID.randomUUID());
    private final HolderId ann = HolderId.of("ann", "1");
    private final HolderId bob = HolderId.of("bob", "1");

    /** For the extending class. */
    protected JdbcLeaseStoreContract() {}

    @Override
    protected abstract JdbcLeaseStore store();

    /** The pool of one connection that the store was opened on. */
    protected abstract DataSource pool();

    /** A table with the leases, to begin a snapshot with. */
    protected abstract String table();

    /** The JDBC URL of the same database. */
    protected abstract String url();

    /** Opens another store, whose statements time out within a few seconds. The caller closes it. */
    protected abstract JdbcLeaseStore openOn(DataSource source);

    /** A query that locks the row which a renewal writes. */
    protected abstract String lockRow(LeaseName name);

    /** A statement that makes its session read-only. */
    protected abstract String makeReadOnly();

    /** A statement after which its session may no longer use the leases, like that of a dropped user. */
    protected abstract String loseAccess();

    @Test
    void aConnectionIsKeptAfterATimeoutAndDroppedAfterOtherErrors() throws Exception {
        List<Connection> opened = new CopyOnWriteArrayList<>();
        Epoch epoch = take().epoch();
        try (JdbcLeaseStore store = openOn(recording(opened))) {
            Callable<LeaseAnswer> renew = () -> get(store.renew(lease, ann, epoch, ttl()));
            renew.call();
            Connection first = opened.getLast();
            try (Connection transaction = begin(Connection.TRANSACTION_READ_COMMITTED)) {
                execute(transaction, lockRow(lease));
                assertThatThrownBy(renew::call).hasCauseInstanceOf(LeaseStoreException.class);
                transaction.rollback();
            }
            assertThat(renew.call()).isEqualTo(new LeaseAnswer.Renewed());
            assertThat(first.isClosed()).as("closed after a timeout").isFalse();

            execute(first, makeReadOnly());
            assertThatThrownBy(renew::call).hasCauseInstanceOf(LeaseStoreException.class);
            assertThat(renew.call()).isEqualTo(new LeaseAnswer.Renewed());
            assertThat(first.isClosed()).isTrue();

            execute(opened.getLast(), loseAccess());
            assertThatThrownBy(renew::call).hasCauseInstanceOf(LeaseStoreException.class);
            assertThat(renew.call()).isEqualTo(new LeaseAnswer.Renewed());

            opened.getLast().close();
            assertThat(renew.call()).isEqualTo(new LeaseAnswer.Renewed());
        }
    }

    @Test
    void aRenewalDoesNotWaitForThePoolsLastConnection() throws Exception {
        Ownership ownership = take();
        try (Connection ignored = pool().getConnection()) {
            assertThat(get(store().renew(lease, ann, ownership.epoch(), ttl()))).isEqualTo(new LeaseAnswer.Renewed());
        }
        assertThat(store().uses(pool())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    void aLockedEpochLetsRenewalsThroughAndHoldsASuccessorBack(int isolation) throws Exception {
        Ownership ownership = take();
        try (Connection transaction = begin(isolation)) {
            get(store().renew(lease, ann, ownership.epoch(), ttl()));
            assertThat(store().lockEpoch(transaction, ownership)).isTrue();
            assertThat(get(store().renew(lease, ann, ownership.epoch(), ttl()))).isEqualTo(new LeaseAnswer.Renewed());
            get(store().release(lease, ann, ownership.epoch()));

            CompletableFuture<LeaseAnswer> successor = store().acquire(lease, bob, ttl()).toCompletableFuture();
            assertThatThrownBy(() -> successor.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            transaction.commit();

            assertThat(get(successor)).isEqualTo(new LeaseAnswer.Granted(ownership.epoch().next()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    void aTransactionThatBeganBeforeTheSuccessorCannotLockItsEpoch(int isolation) throws Exception {
        Ownership ownership = take();
        try (Connection transaction = begin(isolation)) {
            pass(ttl());
            get(store().acquire(lease, bob, ttl()));

            assertThat(store().lockEpoch(transaction, ownership)).isFalse();
            transaction.rollback();
        }
    }

    /** On a clock that stands, so that only the database can tell that the lease is lost. */
    private Ownership take() throws Exception {
        LeaseAnswer.Granted granted = (LeaseAnswer.Granted) get(store().acquire(lease, ann, ttl()));
        ManualTime time = new ManualTime();
        return new Ownership(lease, ann, granted.epoch(), time.nanos() + ofSeconds(60).toNanos(), time, () -> {},
                seen -> {}, () -> {});
    }

    private DataSource recording(List<Connection> opened) {
        return (DataSource) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{DataSource.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getConnection" -> {
                        Connection connection = DriverManager.getConnection(url());
                        opened.add(connection);
                        yield connection;
                    }
                    case "isWrapperFor" -> false;
                    default -> method.invoke(pool(), arguments);
                });
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private Connection begin(int isolation) throws SQLException {
        Connection connection = pool().getConnection();
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
        execute(connection, "select count(*) from " + table());
        return connection;
    }

    private static <T> T get(CompletionStage<T> response) throws Exception {
        return response.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
}
