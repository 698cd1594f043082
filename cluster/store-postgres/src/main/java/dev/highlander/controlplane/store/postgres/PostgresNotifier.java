package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.sequence.GroupCommit;
import dev.highlander.postgres.Connections;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/**
 * Change notifications through PostgreSQL's {@code LISTEN} and {@code NOTIFY}, which are delivered on commit. A
 * connection pooler may give the listening session to another client, so behind one the log is polled instead.
 */
final class PostgresNotifier implements ChangeNotifier {
    /** How long to wait for a notification before checking the connection. */
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final Duration POOLED_POLL = Duration.ofMillis(50);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final LogDatabase database;
    private final Follower follower;
    private final Outage outage;
    private final LazyConnection line;
    private final String self = UUID.randomUUID().toString();
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);

    PostgresNotifier(LogDatabase database, Follower follower, Outage outage) {
        this.database = database;
        this.follower = follower;
        this.outage = outage;
        this.line = new LazyConnection(database);
        this.thread = Thread.ofVirtual().name("store-notifications").unstarted(this::run);
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public String notifyPayload() {
        return self;
    }

    @Override
    public void publish(LogRow row, byte @Nullable [] changes) {
        // The commit has already sent the notification.
    }

    @Override
    public void setLogIdentity(String logIdentity) {
        // Channels are scoped to their database, so they need no log identity.
    }

    private void run() {
        while (closed.getCount() > 0) {
            try {
                if (line.open()) {
                    if (line.call(Connections::isPooled)) {
                        poll();
                        return;
                    }
                    line.call(this::listen);
                    // Catch up on notifications that were missed while disconnected.
                    follower.requestPoll();
                }
                PGNotification[] told = line.call(PostgresNotifier::await);
                outage.over();
                for (PGNotification notification : told) {
                    if (!notification.getParameter().equals(self)) {
                        follower.requestPoll();
                        break;
                    }
                }
            } catch (SQLException e) {
                if (closed.getCount() > 0) {
                    outage.failed(database.failure("listen for change notifications", e));
                    pause(PAUSE);
                }
            }
        }
    }

    private void poll() {
        line.close();
        outage.over();
        while (closed.getCount() > 0) {
            follower.requestPoll();
            pause(POOLED_POLL);
        }
    }

    private boolean listen(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute("listen \"highlander_store_" + database.schema() + "\"");
        }
    }

    private static PGNotification[] await(Connection connection) throws SQLException {
        PGNotification[] told = connection.unwrap(PGConnection.class)
                .getNotifications(Math.toIntExact(QUIET.toMillis()));
        if (told != null && told.length > 0) {
            return told;
        }
        // Check that the idle connection is still alive.
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        }
        return new PGNotification[0];
    }

    private void pause(Duration time) {
        try {
            closed.await(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            closed.countDown();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        line.close();
        GroupCommit.join(thread);
    }
}
