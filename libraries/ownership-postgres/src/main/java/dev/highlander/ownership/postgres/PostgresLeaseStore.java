package dev.highlander.ownership.postgres;

import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.internal.EphemeralLeases;
import dev.highlander.ownership.internal.LeaseQueue;
import dev.highlander.ownership.internal.Outage;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease store in PostgreSQL 14 or later.
 *
 * <pre>{@code
 * var config = PostgresLeaseStoreConfig.builder("postgres://app@db/shop").schema("leases").build();
 * Highlander highlander = Highlander.builder().open(time -> PostgresLeaseStore.open(config, time));
 * }</pre>
 *
 * <ol>
 * <li>A batch is one call of a database function: one round trip, and one transaction for each 500 requests. Rows are
 *     locked in key order.
 * <li>Leases expire by the database's {@code clock_timestamp()}, read after the rows are locked. Stepping that host's
 *     clock shortens or lengthens leases. No other clock matters.
 * <li>A grant is flushed to disk before the response, even if {@code synchronous_commit} is off. A promoted standby
 *     that lagged grants nothing for one TTL, and may then reissue epochs, which a fence detects
 *     ({@link dev.highlander.ownership.EpochRegression}).
 * <li>Candidates learn of a release by {@code NOTIFY}.
 * <li>A dead process's leases end when they expire. With the {@linkplain PostgresLeaseStoreConfig.Builder#sessionWatch
 *     session watch}, each store keeps a session with an advisory lock. From PostgreSQL 15, a candidate then ends a dead
 *     process's leases about {@code sessionGrace} after its death, but only if the server reports that the client
 *     disconnected. Leases still expire by time after a restart of the server, if the server may have ended the session,
 *     behind a pooler or proxy, if they are longer than a minute, and during a partition or pause.
 * </ol>
 *
 * <p>The Go controller, k8-highlander, can share the table: the two exclude each other, and epochs keep growing.
 *
 * <p>The store connects in the background, and its first requests wait for that attempt and one retry. It opens
 * {@linkplain PostgresLeaseStoreConfig.Builder#connections connections} of its own. On the application's
 * {@linkplain PostgresLeaseStoreConfig#using data source}, points 4 and 5 do not apply: candidates poll, and leases end
 * only by time.
 */
public final class PostgresLeaseStore implements JdbcLeaseStore {
    private static final Logger log = LoggerFactory.getLogger(PostgresLeaseStore.class);

    private final LeaseDatabase database;
    private final Subscriptions subscriptions = new Subscriptions();
    private final Backend backend;
    private final LeaseQueue queue;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Outage outage;
    private volatile boolean connected;
    private volatile @Nullable String trouble;

    private PostgresLeaseStore(PostgresLeaseStoreConfig config, TimeSource time) {
        outage = new Outage(time);
        database = new LeaseDatabase(config);
        Schema schema = new Schema(database, time);
        Timeline timeline = new Timeline(database, time);
        EphemeralLeases ephemeral = new EphemeralLeases(time);
        Observations observations = new Observations();
        DataSource source = config.dataSource();
        backend = source == null
                ? new SessionBackend(database, schema, subscriptions, observations, time)
                : new DataSourceBackend(source, database, schema, timeline, subscriptions, observations, time);
        List<RetryingCaller> callers = new ArrayList<>();
        for (int i = 0; i < config.connections(); i++) {
            callers.add(new RetryingCaller(database, schema, timeline, ephemeral, backend, observations));
        }
        queue = new LeaseQueue("PostgreSQL lease store", time, config.queueLimit(), callers);
    }

    /**
     * Opens a store, without waiting for the database.
     *
     * @param config the connection settings
     * @param time the clock for delays and timeouts, which must outlive the store. Leases expire by the database's
     *     clock
     */
    public static PostgresLeaseStore open(PostgresLeaseStoreConfig config, TimeSource time) {
        PostgresLeaseStore store = new PostgresLeaseStore(config, time);
        store.backend.start();
        return store;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        return queue.submit(batch, RetryingCaller.longest(database.config(), batch).toNanos());
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        List<LeaseName> watched = List.copyOf(leases);
        Runnable end = subscriptions.add(watched, listener);
        return () -> {
            end.run();
            for (LeaseName lease : watched) {
                if (!subscriptions.has(lease)) {
                    backend.forget(lease);
                }
            }
        };
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean uses(DataSource dataSource) {
        return dataSource == database.config().dataSource();
    }

    /**
     * {@inheritDoc} The server ends the session if it then sits idle for the rest of the lease, so a paused process
     * blocks no successor.
     */
    @Override
    public boolean lockEpoch(Connection transaction, Ownership ownership) throws SQLException {
        return EpochLock.acquire(transaction, database, ownership);
    }

    /**
     * Returns whether the latest request or heartbeat reached the database. A heartbeat is sent every 5 s by default.
     */
    public boolean isConnected() {
        return connected;
    }

    /** Returns why the database is unreachable, or empty if it is reachable, or has not been tried yet. */
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        queue.close();
        subscriptions.clear();
        backend.close();
        connected = false;
    }

    /** Returns the database without its password. */
    @Override
    public String toString() {
        return "PostgresLeaseStore[" + database.config().location() + "]";
    }

    private void found(boolean answers, @Nullable String reason) {
        if (closed.get()) {
            return;
        }
        boolean before = connected;
        connected = answers;
        trouble = reason;
        if (answers && !before) {
            outage.end();
            log.info("store=postgres database={} schema={} event=connected", database.config().location(),
                    database.schema());
        } else if (reason != null && outage.failed(reason)) {
            log.warn("store=postgres database={} event=disconnected reason=\"{}\"", database.config().location(),
                    reason);
        }
    }

    /** Receives the outcomes of calls and the state of the connection. */
    private final class Observations implements RetryingCaller.Observer, Backend.Status {
        @Override
        public void answered(List<LeaseRequest> steps, List<LeaseCall.Found> found) {
            database.started();
            reached();
            for (int i = 0; i < steps.size(); i++) {
                if (steps.get(i) instanceof LeaseRequest.Acquire acquire && subscriptions.has(acquire.lease())) {
                    backend.attempted(acquire.lease(), found.get(i));
                }
            }
        }

        @Override
        public void reached() {
            found(true, null);
        }

        /** Any call makes the {@link Timeline} notice a failover; its failure is reported like any other. */
        @Override
        public void reconnected() {
            var ignored = read(LeaseName.of("highlander"));
        }

        @Override
        public void failed(String reason) {
            found(false, reason);
        }
    }
}
