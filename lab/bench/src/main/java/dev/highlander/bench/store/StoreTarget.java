package dev.highlander.bench.store;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A revisioned store as this benchmark sees it: one of ours, or etcd. */
public interface StoreTarget {
    /** Creates a key; completes with its revision once that is durable, and fails if the key exists. */
    CompletionStage<Long> create(String key, String value);

    /** Replaces what stands at a revision; completes with the new one once it is durable, and fails if it stands at another. */
    CompletionStage<Long> update(String key, long read, String value);

    /** Tells the key of every change from now on, until it is closed. */
    AutoCloseable watch(Consumer<String> changed);
}
