package dev.highlander.ownership.mysql;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.internal.FailoverWait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a failover. One row has the {@code server_id} of the server that was written to last as its epoch, and the time of the change as
 * its expiry. A promoted replica has that row with another server's id, or lacks it if it lagged from the start. Thread-safe.
 */
final class PrimaryRecord {
    static final LeaseName NAME = LeaseName.of("highlander:primary");
    private static final Logger log = LoggerFactory.getLogger(PrimaryRecord.class);

    private final AtomicReference<@Nullable Epoch> firstServer = new AtomicReference<>();

    /** The wait that applies to a snapshot. It brings the row up to date; if that loses a race, the winner has written the same. */
    FailoverWait update(Connection connection, LeaseRows.Snapshot snapshot) throws SQLException {
        LeaseRows.Row row = snapshot.rows().get(NAME);
        Epoch server = new Epoch(snapshot.serverId());
        Epoch first = Objects.requireNonNullElse(firstServer.compareAndExchange(null, server), server);
        Epoch previous = row == null ? first : row.entry().epoch();
        boolean changed = !previous.equals(server);
        if (row != null && !changed) {
            return new FailoverWait(row.entry().remaining().negated());
        }
        FailoverWait wait = changed ? new FailoverWait(Duration.ZERO) : FailoverWait.NONE;
        if (LeaseRows.compareAndSet(connection, snapshot,
                new LeaseTable.Entry(NAME, server, null, true, null, wait.elapsed().negated())) && changed) {
            log.warn("store=mysql event=failover from={} to={} effect=\"no lease is granted for one TTL\"",
                    previous, server);
        }
        return wait;
    }
}
