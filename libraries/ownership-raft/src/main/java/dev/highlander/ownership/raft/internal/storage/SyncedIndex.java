package dev.highlander.ownership.raft.internal.storage;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * Tracks the last log index that is durable on disk. That is Ratis' flush index, except while a truncation is pending:
 * the flush index then still counts the replaced entries. Thread-safe.
 */
public final class SyncedIndex {
    // All fields are guarded by this.
    /** The first index that each waiting truncation removes. */
    private final Deque<Long> truncations = new ArrayDeque<>();
    private long lastFlush = -1;

    /** For a log that has just been opened, or replaced by a snapshot. */
    public SyncedIndex() {}

    /** A truncation was queued. New entries always follow it. */
    public synchronized void truncating(long from, long flushIndex) {
        truncations.add(from);
        lastFlush = Math.max(lastFlush, flushIndex);
    }

    /** A flush begins. Only a finished truncation sets the flush index back. */
    public synchronized void flushing(long upTo, long flushIndex) {
        if (flushIndex < lastFlush) {
            truncations.poll();
        }
        lastFlush = upTo;
    }

    /** The last index that may be acknowledged. */
    public synchronized long get(LongSupplier flushIndex) {
        long flushed = flushIndex.getAsLong();
        return truncations.isEmpty() ? flushed : Math.min(flushed, Collections.min(truncations) - 1);
    }
}
