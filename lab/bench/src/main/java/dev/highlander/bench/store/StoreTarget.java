package dev.highlander.bench.store;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The benchmark's interface to a revisioned key-value store: one of Highlander's, or etcd. */
public interface StoreTarget {
    /** Creates a key; completes with its revision once that is durable, and fails if the key exists. */
    CompletionStage<Long> create(String key, String value);

    /**
     * Updates a key if it has the given revision. Completes with the new revision once that is durable, and fails on a
     * conflict.
     */
    CompletionStage<Long> update(String key, long read, String value);

    /** Reports the key of every later change, until the returned watch is closed. */
    AutoCloseable watch(Consumer<String> changed);
}
