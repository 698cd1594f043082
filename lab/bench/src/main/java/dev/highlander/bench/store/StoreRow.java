package dev.highlander.bench.store;

import dev.highlander.bench.raft.node.WriteLoad;

/**
 * The results of one operation on one store.
 *
 * @param store the store's name
 * @param what {@code create}, {@code update} or {@code watch}
 * @param clients the number of concurrent clients
 * @param figures the throughput and latencies
 */
public record StoreRow(String store, String what, int clients, WriteLoad.Figures figures) {}
