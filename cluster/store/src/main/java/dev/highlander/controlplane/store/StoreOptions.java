package dev.highlander.controlplane.store;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The limits of a store. Start from {@link #defaults()}.
 *
 * @param keepEvents how many changes of history to retain for watches and old views, 1 or more
 * @param keepBytes how many bytes of replaced and deleted documents to retain, 0 or more
 * @param keepFor how long to retain a change; longer if changes are rare, shorter if one of the two limits above is
 *     reached
 * @param queueLength how many changes may be queued before {@link Store#commit} blocks, 1 or more
 * @param queueBytes how many bytes of documents may be queued, 1 or more; a single change may exceed it
 * @param segmentBytes the size at which the journal starts a new segment, 4096 or more
 * @param snapshotBytes the journal's growth between snapshots, 1 or more; the newest snapshot's size applies if that is
 *     larger
 * @param clock a monotonic clock in nanoseconds, such as {@link System#nanoTime}
 * @param observer notified of each batch and snapshot
 */
public record StoreOptions(
        int keepEvents,
        long keepBytes,
        Duration keepFor,
        int queueLength,
        long queueBytes,
        long segmentBytes,
        long snapshotBytes,
        LongSupplier clock,
        StoreObserver observer) {
    private static final long MEBIBYTE = 1 << 20;

    public StoreOptions {
        if (keepEvents < 1 || keepBytes < 0 || keepFor.isNegative()) {
            throw new IllegalArgumentException(
                    "keepEvents " + keepEvents + ", keepBytes " + keepBytes + ", keepFor " + keepFor
                            + " are too small");
        }
        if (queueLength < 1 || queueBytes < 1) {
            throw new IllegalArgumentException(
                    "queueLength " + queueLength + ", queueBytes " + queueBytes + " are too small");
        }
        if (segmentBytes < 4096 || segmentBytes > Integer.MAX_VALUE || snapshotBytes < 1) {
            throw new IllegalArgumentException(
                    "segmentBytes " + segmentBytes + " or snapshotBytes " + snapshotBytes + " is out of range");
        }
    }

    /**
     * Returns defaults for tens of thousands of objects: a history of 100,000 changes, ten minutes and 64 MiB, a queue
     * of 4,096 changes and 32 MiB, segments of 64 MiB, a snapshot every 64 MiB, the JVM's clock and no observer.
     */
    public static StoreOptions defaults() {
        return new StoreOptions(
                100_000,
                64 * MEBIBYTE,
                Duration.ofMinutes(10),
                4096,
                32 * MEBIBYTE,
                64 * MEBIBYTE,
                64 * MEBIBYTE,
                System::nanoTime,
                StoreObserver.NONE);
    }

    /** Returns a copy with other history limits: {@code keepEvents}, {@code keepBytes} and {@code keepFor}. */
    public StoreOptions keeping(int events, long bytes, Duration time) {
        return new StoreOptions(
                events, bytes, time, queueLength, queueBytes, segmentBytes, snapshotBytes, clock, observer);
    }

    /** Returns a copy with other values of {@code queueLength} and {@code queueBytes}. */
    public StoreOptions queueing(int length, long bytes) {
        return new StoreOptions(
                keepEvents, keepBytes, keepFor, length, bytes, segmentBytes, snapshotBytes, clock, observer);
    }

    /** Returns a copy with other values of {@code segmentBytes} and {@code snapshotBytes}. */
    public StoreOptions writing(long segment, long snapshot) {
        return new StoreOptions(
                keepEvents, keepBytes, keepFor, queueLength, queueBytes, segment, snapshot, clock, observer);
    }

    /** These options with another monotonic clock. */
    public StoreOptions timedBy(LongSupplier nanos) {
        return new StoreOptions(
                keepEvents, keepBytes, keepFor, queueLength, queueBytes, segmentBytes, snapshotBytes, nanos, observer);
    }

    /** These options with an observer. */
    public StoreOptions observedBy(StoreObserver other) {
        return new StoreOptions(
                keepEvents, keepBytes, keepFor, queueLength, queueBytes, segmentBytes, snapshotBytes, clock, other);
    }
}
