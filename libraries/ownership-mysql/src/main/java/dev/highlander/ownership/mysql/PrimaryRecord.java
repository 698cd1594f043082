package dev.highlander.ownership.mysql;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.internal.FailoverWait;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the database has failed over to another server.
 *
 * <p>A special row stores the {@code server_id} of the last known primary in its epoch column, and the time of the last
 * change in its expiry column. On a promoted replica, that row has another server's id, or is missing if the replica
 * never received it.
 *
 * <p>If a server has started without the row, the row is created with the server's start time, and is reserved for
 * {@code store-restart}. Thread-safe.
 */
final class PrimaryRecord {
    static final LeaseName NAME = LeaseName.of("highlander:primary");
    private static final Logger log = LoggerFactory.getLogger(PrimaryRecord.class);

    private final AtomicReference<@Nullable Epoch> firstServer = new AtomicReference<>();
    private final AtomicBoolean restartLogged = new AtomicBoolean();
    private final boolean restartWait;

    PrimaryRecord(boolean restartWait) {
        this.restartWait = restartWait;
    }

    /** The wait that applies to a snapshot. It brings the row up to date; if that loses a race, the winner has written the same. */
    FailoverWait update(Connection connection, LeaseRows.Snapshot snapshot) throws SQLException {
        LeaseRows.Row row = snapshot.rows().get(NAME);
        Epoch server = new Epoch(snapshot.serverId());
        Epoch first = Objects.requireNonNullElse(firstServer.compareAndExchange(null, server), server);
        Epoch previous = row == null ? first : row.entry().epoch();
        if (!previous.equals(server)) {
            if (LeaseRows.compareAndSet(connection, snapshot,
                    new LeaseTable.Entry(NAME, server, null, true, null, Duration.ZERO))) {
                log.warn("store=mysql event=failover from={} to={} effect=\"no lease is granted for one TTL\"",
                        previous, server);
            }
            return new FailoverWait(Duration.ZERO);
        }
        String restart = FailoverWait.Cause.RESTART.reservedFor();
        if (row == null) {
            Duration uptime = uptime(connection);
            LeaseRows.compareAndSet(connection, snapshot,
                    new LeaseTable.Entry(NAME, server, null, true, restart, uptime.negated()));
            restartLogged.set(false);
            return afterStart(uptime);
        }
        Duration elapsed = row.entry().remaining().negated();
        return restart.equals(row.entry().successor()) ? afterStart(elapsed) : new FailoverWait(elapsed);
    }

    private FailoverWait afterStart(Duration elapsed) {
        if (!restartWait) {
            return FailoverWait.NONE;
        }
        if (!restartLogged.getAndSet(true)) {
            FailoverWait.logRestart(log, "mysql", elapsed);
        }
        return new FailoverWait(FailoverWait.Cause.RESTART, elapsed);
    }

    /** The server subtracts whole seconds, so it may report up to one too many. One that does not tell counts as just started. */
    private static Duration uptime(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet status = statement.executeQuery("show global status like 'Uptime'")) {
            return Duration.ofSeconds(status.next() ? Math.max(0, status.getLong(2) - 1) : 0);
        }
    }
}
