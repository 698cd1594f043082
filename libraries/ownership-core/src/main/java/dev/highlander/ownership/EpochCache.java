package dev.highlander.ownership;

import dev.highlander.ownership.internal.LruMap;

/**
 * Remembers the highest epoch that this process has seen for each recently used lease. Each attempt to take a lock has
 * a new elector, which needs this cache to notice that the store has lost data. Thread-safe.
 */
final class EpochCache {
    /** Bounds the heap of an application that makes up a lock name for each entity: about 2 MB. */
    private static final int CAPACITY = 10_000;

    private final LruMap<LeaseName, Epoch> epochs = new LruMap<>(CAPACITY);

    Epoch highest(LeaseName lease) {
        return epochs.get(lease).orElse(Epoch.NONE);
    }

    void observe(LeaseName lease, Epoch epoch) {
        epochs.merge(lease, epoch, Epoch::max);
    }
}
