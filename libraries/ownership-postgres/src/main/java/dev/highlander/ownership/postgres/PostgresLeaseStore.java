package dev.highlander.ownership.postgres;

import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.internal.LeaseQueue;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases in a PostgreSQL database, 14 or later.
 *
 * <ol>
 * <li>A batch of steps is one call of a function in the database, which carries out the rules of
 * {@link dev.highlander.ownership.LeaseTable}: one round trip, one transaction for each 500 steps. Rows are locked in the order of
 * their keys.
 * <li>Time is the database's {@code clock_timestamp()}, read after the rows are locked. A step of that host's clock makes leases
 * shorter or longer; nothing else about clocks matters.
 * <li>A grant is on disk before it is answered, also where {@code synchronous_commit} is off. On a standby that has been promoted and
 * that had not received everything, epochs may repeat: a fence notices ({@link dev.highlander.ownership.EpochRegression}).
 * <li>Whoever waits is woken by {@code NOTIFY} in the statement that released the lease.
 * <li>Each store has one session with an advisory lock. When its process dies the server closes the session, and the store of
 * whoever waits ends the dead process's leases at once, about {@code sessionGrace} after its death, if and only if the server says
 * that the client was gone: not after a restart or crash of the server, nor when the server itself may have ended the session, nor
 * through a pooler or proxy, nor for leases longer than a minute. Then, and when the network is cut or the process stands still,
 * time ends them. PostgreSQL 15 or later.
 * <li>What remains: somebody between process and server who resets the established connection while the process stands still
 * or is cut off. Then it may believe in its lease while another has it, until its deadline; its effects are refused by the fence. Who
 * doesn't want that switches the session's watch off.
 * </ol>
 *
 * <p>A Go controller may use the same table at the same time: what one holds the other doesn't get, and epochs go on growing.
 *
 * <p>The store starts at once and connects in the background; until it can, steps fail. It needs connections of its own beside the
 * pool: see {@link PostgresLeaseStoreConfig.Builder#connections}. On the application's {@linkplain PostgresLeaseStoreConfig#using data source},
 * points 4 to 6 do not apply: candidates poll, and only time ends a dead process's leases.
 */
public final class PostgresLeaseStore implements JdbcLeaseStore {
    private static final Logger log = LoggerFactory.getLogger(PostgresLeaseStore.class);

    private final Database database;
    private final Subscriptions subscriptions = new Subscriptions();
    private final Backend backend;
    private final LeaseQueue queue;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** The reasons logged in this outage, without their numbers: each is logged once. */
    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private volatile boolean connected;
    private volatile @Nullable String trouble;

    private PostgresLeaseStore(PostgresLeaseStoreConfig config, TimeSource time) {
        database = new Database(config);
        Schema schema = new Schema(database, time);
        Observations observations = new Observations();
        DataSource source = config.dataSource();
        backend = source == null
                ? new SessionBackend(database, schema, subscriptions, observations, time)
                : new DataSourceBackend(source, database, schema, subscriptions, observations, time);
        List<RetryingCaller> callers = new ArrayList<>();
        for (int i = 0; i < config.connections(); i++) {
            callers.add(new RetryingCaller(database, schema, backend.channel(), observations));
        }
        queue = new LeaseQueue("PostgreSQL lease store", time, config.queueLimit(), callers);
    }

    /**
     * Opens a store. Doesn't wait for the database.
     *
     * @param config where the leases are
     * @param time for pauses and time-outs; outlives the store. Leases expire by the database's clock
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

    /** {@inheritDoc} The server ends the session if it then sits idle for the rest of the lease, so a paused process blocks no successor. */
    @Override
    public boolean lockEpoch(Connection transaction, Ownership ownership) throws SQLException {
        return EpochLock.acquire(transaction, database, ownership);
    }

    /** Whether the database answered when it was last asked: within the heartbeat, 5 s by default. */
    public boolean isConnected() {
        return connected;
    }

    /** Why the database doesn't answer; nothing if it does, or has not been asked yet. */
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

    /** The database without its password. */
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
            logged.clear();
            log.info("store=postgres database={} schema={} event=connected", database.config().location(),
                    database.schema());
        } else if (reason != null && logged.add(reason.replaceAll("[0-9]+", ""))) {
            log.warn("store=postgres database={} event=disconnected reason=\"{}\"", database.config().location(),
                    reason);
        }
    }

    /** What the parts tell of the database. */
    private final class Observations implements RetryingCaller.Observer, Backend.Status {
        @Override
        public void answered(List<LeaseRequest> steps, List<LeaseCall.Found> found) {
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

        @Override
        public void failed(String reason) {
            found(false, reason);
        }
    }
}
