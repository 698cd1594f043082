package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.internal.StoreConnections;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Backend} of a store that uses the application's data source, through {@link StoreConnections}.
 *
 * <p>Such connections may go through a pooler, or be closed by their pool at any time. So this backend cannot use
 * {@code LISTEN} or a long-lived session. Instead it polls the leases that this process is waiting for.
 */
final class DataSourceBackend implements Backend {
    private final LeaseDatabase database;
    private final StoreConnections connections;
    private final Schema schema;
    private final Timeline timeline;
    private final Subscriptions subscriptions;
    private final Status status;
    private final TimeSource time;
    /** The subscribed leases that were held by others when this process last asked. */
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable UncontendedCall calls;

    DataSourceBackend(DataSource source, LeaseDatabase database, Schema schema, Timeline timeline,
            Subscriptions subscriptions, Status status,
            TimeSource time) {
        this.database = database;
        this.connections = new StoreConnections(source, database.config().connections(),
                database.config().answerTimeout(), Connection.TRANSACTION_READ_COMMITTED);
        this.schema = schema;
        this.timeline = timeline;
        this.subscriptions = subscriptions;
        this.status = status;
        this.time = time;
    }

    @Override
    public void start() {
        LibraryThreads.named("lease-poll").start(this::run);
    }

    @Override
    public StoreConnections connections() {
        return connections;
    }

    @Override
    public List<LeaseCall.Found> call(Connection connection, List<LeaseRequest> steps, Duration timeout, String check)
            throws SQLException {
        List<LeaseCall.Found> found = calls(check).carryOut(connection, steps, timeout);
        for (LeaseRequest step : steps) {
            if (step instanceof LeaseRequest.Release || step instanceof LeaseRequest.Advance) {
                subscriptions.wake(step.lease().value());
            }
        }
        return found;
    }

    @Override
    public void attempted(LeaseName lease, LeaseCall.Found found) {
        if (found.answer() instanceof LeaseAnswer.Held) {
            awaited.add(lease.value());
        } else {
            forget(lease);
        }
    }

    @Override
    public void forget(LeaseName lease) {
        awaited.remove(lease.value());
    }

    @Override
    public void close() {
        closed.countDown();
        connections.close();
    }

    /** Made at the first call, when the schema is known, and again for each new server or schema. */
    private UncontendedCall calls(String check) {
        UncontendedCall known = calls;
        if (known == null || !known.isFor(database.schema(), check)) {
            known = new UncontendedCall(database, check);
            calls = known;
        }
        return known;
    }

    private void run() {
        PostgresLeaseStoreConfig config = database.config();
        long polledAt = time.nanos() - config.heartbeat().toNanos();
        try {
            do {
                if (!awaited.isEmpty() || time.since(polledAt).compareTo(config.heartbeat()) >= 0) {
                    polledAt = time.nanos();
                    poll();
                }
            } while (!closed.await(config.pollInterval().toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() {
        try {
            schema.ensure();
            Set<String> free = connections.use(connection -> {
                // With candidates waiting, their own calls notice a failover.
                if (awaited.isEmpty()) {
                    timeline.examine(connection);
                }
                return freeAmong(connection, Set.copyOf(awaited));
            });
            status.reached();
            free.forEach(subscriptions::wake);
        } catch (LeaseStoreException e) {
            status.failed(String.valueOf(e.getMessage()));
        } catch (SQLException | RuntimeException e) {
            schema.noteFailure(e);
            status.failed(String.valueOf(database.failure("poll leases", e).getMessage()));
        }
    }

    private Set<String> freeAmong(Connection connection, Set<String> leases) throws SQLException {
        Set<String> free = new HashSet<>(leases);
        LeaseDatabase.bound(connection, database.config().answerTimeout());
        try (PreparedStatement statement = connection.prepareStatement("select key from "
                + database.qualified("leader_locks") + " where key = any (?) and expires_at > clock_timestamp()"
                + " and not (released and own_expires_at = expires_at)")) {
            statement.setArray(1, connection.createArrayOf("text", leases.toArray(String[]::new)));
            try (ResultSet held = statement.executeQuery()) {
                while (held.next()) {
                    free.remove(held.getString(1));
                }
            }
        }
        return free;
    }
}
