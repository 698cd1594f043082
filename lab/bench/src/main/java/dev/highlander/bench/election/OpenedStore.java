package dev.highlander.bench.election;

import dev.highlander.ownership.LeaseStore;

/**
 * An open lease store and its underlying client.
 *
 * @param store the lease store
 * @param client closes the client, if there is one, after the store
 */
public record OpenedStore(LeaseStore store, Runnable client) implements AutoCloseable {
    @Override
    public void close() {
        store.close();
        client.run();
    }
}
