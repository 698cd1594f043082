package dev.highlander.bench.election.server;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import java.io.IOException;

/**
 * Wraps a server so that its clients hold their leases in sessions.
 *
 * @param server the underlying server
 */
record InSessions(StoreServer server) implements StoreServer {
    @Override
    public String name() {
        return server.name().replaceFirst(" .*", "") + ", sessions";
    }

    @Override
    public StoreAddress address() {
        return new StoreAddress.InSessions(server.address());
    }

    @Override
    public void stop(boolean abruptly)
            throws ElectionException, NotAvailableException, IOException, InterruptedException {
        server.stop(abruptly);
    }

    @Override
    public void start() throws ElectionException, NotAvailableException, IOException, InterruptedException {
        server.start();
    }

    @Override
    public void freeze() throws NotAvailableException, IOException, InterruptedException {
        server.freeze();
    }

    @Override
    public void thaw() throws NotAvailableException, IOException, InterruptedException {
        server.thaw();
    }

    @Override
    public String refuseWrites() throws ElectionException, NotAvailableException, IOException, InterruptedException {
        return server.refuseWrites();
    }

    @Override
    public void allowWrites() throws ElectionException, NotAvailableException, IOException, InterruptedException {
        server.allowWrites();
    }

    @Override
    public void close() {
        server.close();
    }
}
