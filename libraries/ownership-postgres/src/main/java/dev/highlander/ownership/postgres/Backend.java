package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.StoreConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * The way in which a {@link PostgresLeaseStore} gets connections and learns of released leases. {@link SessionBackend}
 * connects to a URL, and {@link DataSourceBackend} uses the application's data source. Thread-safe.
 */
interface Backend {
    /** Told whether the database can be reached. */
    interface Status {
        void reached();

        /** A new session has been opened, perhaps on another server. */
        void reconnected();

        void failed(String reason);
    }

    /** Starts the background work that wakes waiting candidates. */
    void start();

    /** The connections for lease requests. */
    StoreConnections connections();

    /** Makes one call on such a connection, which begins with the {@link Timeline}'s check; blocks. */
    List<LeaseCall.Found> call(Connection connection, List<LeaseRequest> steps, Duration timeout, String check)
            throws SQLException;

    /** Records the response to an acquisition of a lease that this process has subscribed to. */
    void attempted(LeaseName lease, LeaseCall.Found found);

    /** Records that this process no longer waits for a lease. */
    void forget(LeaseName lease);

    /** Ends the background work, without waiting. */
    void close();
}
