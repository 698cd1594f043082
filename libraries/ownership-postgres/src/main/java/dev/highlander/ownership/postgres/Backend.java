package dev.highlander.ownership.postgres;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** What differs between a store with its own connections and one on the application's data source. Thread-safe. */
interface Backend {
    /** Told whether the database can be reached. */
    interface Status {
        void reached();

        void failed(String reason);
    }

    /** Carries out calls for one worker; blocks. */
    interface Channel {
        /**
         * Makes one call.
         *
         * @param afterFailure whether the last call failed, so that its backend may still be waiting for a standby
         */
        List<LeaseCall.Found> call(List<LeaseRequest> steps, Duration timeout, boolean afterFailure)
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
