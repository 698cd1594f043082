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
 * {@code store-restart}. A process that has seen an earlier row knows that the table was dropped or emptied, and writes
 * the present time instead. Thread-safe.
 */
final class PrimaryRecord {
    static final LeaseName NAME = LeaseName.of("highlander:primary");
    private static final Logger log = LoggerFactory.getLogger(PrimaryRecord.class);

    private final AtomicReference<@Nullable Epoch> firstServer = new AtomicReference<>();
    private final AtomicBoolean restartLogged = new AtomicBoolean();
    private final boolean restartWait;
    private volatile long knownVersion;

    PrimaryRecord(boolean restartWait) {
        this.restartWait = restartWait;
    }

    /** The row's version as this process last saw it; 0 if it has seen none. */
    long knownVersion() {
        return knownVersion;
    }

    /**
     * The wait that applies to a snapshot. It brings the row up to date; if that loses a race, the next call does.
     *
     * @param known the {@link #knownVersion} from before the snapshot was read
     */
    FailoverWait update(Connection connection, LeaseRows.Snapshot snapshot, long known) throws SQLException {
        LeaseRows.Row row = snapshot.rows().get(NAME);
        Epoch server = new Epoch(snapshot.serverId());
        Epoch first = Objects.requireNonNullElse(firstServer.compareAndExchange(null, server), server);
        Epoch previous = row == null ? first : row.entry().epoch();
        if (!previous.equals(server)) {
            if (write(connection, snapshot, null, Duration.ZERO)) {
                log.warn("store=mysql event=failover from={} to={} effect=\"no lease is granted for one TTL\"",
                        previous, server);
            }
            return new FailoverWait(Duration.ZERO);
        }
        String restart = FailoverWait.Cause.RESTART.reservedFor();
        if (restartWait && known != 0 && (row == null || (row.version() != known && isBackdated(row, snapshot)))) {
            if (write(connection, snapshot, restart, Duration.ZERO)) {
                log.warn("store=mysql event=leases-lost reason=\"the lease table was dropped or emptied\""
                        + " effect=\"no lease is granted for one TTL\"");
            }
            return new FailoverWait(FailoverWait.Cause.RESTART, Duration.ZERO);
        }
        if (row == null) {
            Duration uptime = uptime(connection);
            write(connection, snapshot, restart, uptime);
            restartLogged.set(false);
            return afterStart(uptime);
        }
        knownVersion = row.version();
        Duration elapsed = row.entry().remaining().negated();
        return restart.equals(row.entry().successor()) ? afterStart(elapsed) : new FailoverWait(elapsed);
    }

    /** Whether a new process has dated the row to the server's start. A row's first version is the time of its creation. */
    private static boolean isBackdated(LeaseRows.Row row, LeaseRows.Snapshot snapshot) {
        return snapshot.nowMicros() + row.entry().remaining().toNanos() / 1000 < row.version();
    }

    private boolean write(Connection connection, LeaseRows.Snapshot snapshot, @Nullable String reservedFor,
            Duration elapsed)
            throws SQLException {
        boolean written = LeaseRows.compareAndSet(connection, snapshot,
                new LeaseTable.Entry(NAME, new Epoch(snapshot.serverId()), null, true, reservedFor, elapsed.negated()));
        if (written) {
            LeaseRows.Row before = snapshot.rows().get(NAME);
            knownVersion = before == null ? snapshot.nowMicros() : before.version() + 1;
        }
        return written;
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
