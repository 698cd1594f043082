package dev.highlander.ownership.mysql;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseTable;
import dev.highlander.ownership.internal.FailoverWait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a failover. One row has the {@code server_id} of the server that was written to last as its epoch, and the time of the change as
 * its expiry. A promoted replica has that row with another server's id.
 */
final class PrimaryRecord {
    static final LeaseName NAME = LeaseName.of("highlander:primary");
    private static final Logger log = LoggerFactory.getLogger(PrimaryRecord.class);

    private PrimaryRecord() {}

    /** The wait that applies to a snapshot. It brings the row up to date; if that loses a race, the winner has written the same. */
    static FailoverWait update(Connection connection, LeaseRows.Snapshot snapshot) throws SQLException {
        LeaseRows.Row row = snapshot.rows().get(NAME);
        Epoch server = new Epoch(snapshot.serverId());
        if (row != null && row.entry().epoch().equals(server)) {
            return new FailoverWait(row.entry().remaining().negated());
        }
        FailoverWait wait = row == null ? FailoverWait.NONE : new FailoverWait(Duration.ZERO);
        if (LeaseRows.compareAndSet(connection, snapshot,
                new LeaseTable.Entry(NAME, server, null, true, null, wait.elapsed().negated())) && row != null) {
            log.warn("store=mysql event=failover from={} to={} effect=\"no lease is granted for one TTL\"",
                    row.entry().epoch(), server);
        }
        return wait;
    }
}
