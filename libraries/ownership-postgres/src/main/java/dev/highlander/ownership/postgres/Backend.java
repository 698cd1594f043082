package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.internal.StoreConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** What differs between a store with its own connections and one on the application's data source. Thread-safe. */
interface Backend {
    /** Told whether the database can be reached. */
    interface Status {
        void reached();

        /** A new session has been opened, perhaps on another server. */
        void reconnected();

        void failed(String reason);
    }

    /** Carries out calls for one worker; blocks. */
    interface Channel {
        /** Runs work on a connection in auto-commit mode. */
        <T> T use(StoreConnections.Work<T> work) throws SQLException;

        /** Makes one call on that connection, which begins with the {@link Timeline}'s check. */
        List<LeaseCall.Found> call(Connection connection, List<LeaseRequest> steps, Duration timeout, String check)
                throws SQLException;

        /** Whether the next call would use a connection that has been idle here, and may have died meanwhile. */
        boolean holdsConnection();
    }

    /** Starts the background work that wakes waiting candidates. */
    void start();

    /** A channel for one more worker. */
    Channel channel();

    /** Takes note of the answer to an attempt on a lease that this process has subscribed to. */
    void attempted(LeaseName lease, LeaseCall.Found found);

    /** Nobody here waits for the lease any more. */
    void forget(LeaseName lease);

    /** Ends the background work, without waiting. */
    void close();
}
