package dev.highlander.bench.election.server;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import java.io.IOException;

/** A running lease store server, into which faults can be injected. */
public interface StoreServer extends AutoCloseable {
    /** The name and version for the report, such as {@code redis 7.0.15}. */
    String name();

    /** The address for clients. */
    StoreAddress address();

    /**
     * Stops the server, and keeps its data.
     *
     * @param abruptly true for SIGKILL, false for a graceful shutdown
     */
    void stop(boolean abruptly) throws ElectionException, NotAvailableException, IOException, InterruptedException;

    /** Restarts the server at the same address, and waits until it is ready. */
    void start() throws ElectionException, NotAvailableException, IOException, InterruptedException;

    /** Pauses the server, leaving its connections open. */
    void freeze() throws NotAvailableException, IOException, InterruptedException;

    /** Resumes the server. */
    void thaw() throws NotAvailableException, IOException, InterruptedException;

    /**
     * Makes the server reject writes, as with a full disk or a replica. Returns a description of the method, for the
     * report.
     */
    String refuseWrites() throws ElectionException, NotAvailableException, IOException, InterruptedException;

    /** Makes the server accept writes again. */
    void allowWrites() throws ElectionException, NotAvailableException, IOException, InterruptedException;

    /** Stops the server and deletes its data, if it is a temporary one. */
    @Override
    void close();
}
