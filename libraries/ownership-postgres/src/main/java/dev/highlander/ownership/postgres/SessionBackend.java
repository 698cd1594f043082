package dev.highlander.ownership.postgres;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.internal.StoreConnections;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.postgres.internal.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A store's own connections: a pool for steps, a session that listens and shows that this process lives, and watches on other sessions. */
final class SessionBackend implements Backend, SessionKeeper.Observer {
    private static final int HIKARI_SHORTEST = 250;
    private static final Duration LONGEST_HOLD = Duration.ofMinutes(10);

    private final Database database;
    private final Subscriptions subscriptions;
    private final Status status;
    private final TimeSource time;
    private final HikariDataSource pool;
    private final SessionKeeper sessions;
    private final SessionWatch watch;
    private final SeenEpochs seen = new SeenEpochs();

    SessionBackend(Database database, Schema schema, Subscriptions subscriptions, Status status, TimeSource time) {
        this.database = database;
        this.subscriptions = subscriptions;
        this.status = status;
        this.time = time;
        pool = pool(database);
        sessions = new SessionKeeper(database, schema, time, this);
        watch = new SessionWatch(database, subscriptions::wake);
    }

    @Override
    public void start() {
        sessions.start();
    }

    @Override
    public Channel channel() {
        return new HeldConnection();
    }

    @Override
    public void attempted(LeaseName lease, LeaseCall.Found found) {
        if (!database.config().sessionWatch()) {
            return;
        }
        Long session = found.session();
        if (session != null && sessions.isOwn(session)) {
            watch.forget(lease);
        } else if (session != null) {
            watch.noted(lease, session);
        } else if (found.answer() instanceof LeaseAnswer.Held) {
            watch.seek(lease);
        } else {
            watch.forget(lease);
        }
    }

    @Override
    public void forget(LeaseName lease) {
        watch.forget(lease);
    }

    @Override
    public void close() {
        watch.close();
        sessions.close();
        // Waits for connections to end, which this method doesn't.
        LibraryThreads.named("lease-pool-close").start(pool::close);
    }

    @Override
    public void freed(String lease) {
        subscriptions.wake(lease);
    }

    @Override
    public Collection<String> sought() {
        return watch.sought();
    }

    @Override
    public void found(String lease, long session) {
        if (!sessions.isOwn(session)) {
            watch.noted(LeaseName.of(lease), session);
        }
    }

    @Override
    public void opened() {
        status.reached();
        status.reconnected();
        subscriptions.wakeAll();
    }

    @Override
    public void refused(String reason) {
        status.failed(reason);
    }

    /** The pool of connections that carry out steps; asks for the first one when it is needed. */
    private static HikariDataSource pool(Database database) {
        PostgresLeaseStoreConfig config = database.config();
        HikariConfig pool = new HikariConfig();
        pool.setPoolName("highlander-leases");
        pool.setDataSource(database.source(Map.of(), config.answerTimeout()));
        pool.setMaximumPoolSize(config.connections());
        pool.setMinimumIdle(0);
        pool.setInitializationFailTimeout(-1);
        long timeout = Math.max(HIKARI_SHORTEST, config.answerTimeout().toMillis());
        pool.setConnectionTimeout(timeout);
        pool.setValidationTimeout(timeout);
        // Each step sees what those before it have committed, also after having waited for a row.
        pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        return new HikariDataSource(pool);
    }

    /**
     * Keeps its connection from call to call, because a pool tests each connection that it gives out after a pause, which would be a
     * second round trip for each renewal.
     */
    private final class HeldConnection implements Channel {
        private @Nullable Connection held;
        private long heldSince;

        @Override
        public <T> T use(StoreConnections.Work<T> work) throws SQLException {
            try {
                return work.apply(connection());
            } catch (SQLException e) {
                // A read-only server may be an old primary; the next connection looks for the new one.
                if (SqlErrors.isConnectionFailure(e) || "25006".equals(e.getSQLState())) {
                    letGo(true);
                }
                throw e;
            }
        }

        @Override
        public List<LeaseCall.Found> call(Connection connection, List<LeaseRequest> steps, Duration timeout,
                String check) throws SQLException {
            return new LeaseCall(database, check).carryOut(connection, steps, timeout,
                    new LeaseCall.Caller(sessions.current(timeout.dividedBy(2)), seen));
        }

        @Override
        public boolean holdsConnection() {
            return held != null;
        }

        private Connection connection() throws SQLException {
            if (held != null && time.since(heldSince).compareTo(LONGEST_HOLD) > 0) {
                letGo(false);
            }
            Connection connection = held;
            if (connection == null) {
                connection = pool.getConnection();
                held = connection;
                heldSince = time.nanos();
            }
            return connection;
        }

        private void letGo(boolean broken) {
            Connection connection = held;
            held = null;
            if (connection == null) {
                return;
            }
            if (broken) {
                pool.evictConnection(connection);
                // Idle ones went the same way, and the pool would spend a timeout on each to find that out.
                pool.getHikariPoolMXBean().softEvictConnections();
                return;
            }
            try {
                connection.close();
            } catch (SQLException e) {
                pool.evictConnection(connection);
            }
        }
    }
}
