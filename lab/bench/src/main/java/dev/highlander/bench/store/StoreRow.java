package dev.highlander.bench.store;

import dev.highlander.bench.raft.node.WriteLoad;

/**
 * One store at one kind of work.
 *
 * @param store its name
 * @param what {@code create}, {@code update} or {@code watch}
 * @param clients how many at once
 * @param figures what came of it
 */
public record StoreRow(String store, String what, int clients, WriteLoad.Figures figures) {}
