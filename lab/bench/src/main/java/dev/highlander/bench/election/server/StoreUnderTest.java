package dev.highlander.bench.election.server;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;

/** A store selected for a benchmark, before its server is started. */
public interface StoreUnderTest {
    /** The name to report if the store is unavailable. */
    String name();

    /**
     * Starts a temporary server, or returns the existing one.
     *
     * @param time must outlive the server
     * @throws NotAvailableException if the server is not installed
     * @throws ElectionException if it fails to start
     */
    StoreServer start(TimeSource time)
            throws ElectionException, NotAvailableException, IOException, InterruptedException;
}
