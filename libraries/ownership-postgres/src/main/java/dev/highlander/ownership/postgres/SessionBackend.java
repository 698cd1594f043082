package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.internal.StoreConnections;
import dev.highlander.ownership.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The {@link Backend} of a store that connects to a URL. It opens connections for lease requests, one {@link Session}
 * that shows that this process is alive, and connections that watch the sessions of other holders.
 */
final class SessionBackend implements Backend, SessionKeeper.Observer {
    private final LeaseDatabase database;
    private final Subscriptions subscriptions;
    private final Status status;
    private final StoreConnections connections;
    private final SessionKeeper sessions;
    private final SessionWatch watch;
    private final SeenEpochs seen = new SeenEpochs();

    SessionBackend(LeaseDatabase database, Schema schema, Subscriptions subscriptions, Status status, TimeSource time) {
        this.database = database;
        this.subscriptions = subscriptions;
        this.status = status;
        connections = new StoreConnections(() -> database.connect(Map.of()), database.config().connections(),
                database.config().answerTimeout(), Connection.TRANSACTION_READ_COMMITTED);
        sessions = new SessionKeeper(database, schema, time, this);
        watch = new SessionWatch(database, subscriptions::wake);
    }

    @Override
    public void start() {
        sessions.start();
    }

    @Override
    public StoreConnections connections() {
        return connections;
    }

    @Override
    public List<LeaseCall.Found> call(Connection connection, List<LeaseRequest> steps, Duration timeout, String check)
            throws SQLException {
        return new LeaseCall(database, check).carryOut(connection, steps, timeout,
                new LeaseCall.Caller(sessions.current(timeout.dividedBy(2)), seen));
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
        LibraryThreads.named("lease-connections-close").start(connections::close);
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
}
