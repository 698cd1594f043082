package dev.highlander.bench.election.server;

import dev.highlander.bench.election.StoreAddress;

/**
 * An existing, external server, which the benchmark never stops, pauses or reconfigures.
 *
 * @param name its name in the report
 * @param address its address
 */
public record SomebodysServer(String name, StoreAddress address) implements StoreServer {
    private NotAvailableException notOurs(String what) {
        return new NotAvailableException("the server at " + address + " is not ours to " + what
                + "; omit its address to use a temporary server");
    }

    @Override
    public void stop(boolean abruptly) throws NotAvailableException {
        throw notOurs("end");
    }

    @Override
    public void start() throws NotAvailableException {
        throw notOurs("start");
    }

    @Override
    public void freeze() throws NotAvailableException {
        throw notOurs("stop");
    }

    @Override
    public void thaw() throws NotAvailableException {
        throw notOurs("stop");
    }

    @Override
    public String refuseWrites() throws NotAvailableException {
        throw notOurs("make read-only");
    }

    @Override
    public void allowWrites() throws NotAvailableException {
        throw notOurs("make read-only");
    }

    @Override
    public void close() {}
}
