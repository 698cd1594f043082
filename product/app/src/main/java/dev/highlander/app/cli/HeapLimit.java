package dev.highlander.app.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Keeps the heap in proportion to the live data, as Go does.
 *
 * <p>The serial and the parallel collector fill the maximum heap before their first full collection. A low maximum stalls
 * a large cluster in GC, and a high one wastes memory on a small one. So the maximum is high, and this class starts a
 * collection whenever the heap has grown enough since the last. Its pause is no longer than the one that the collector
 * would make later.
 */
public final class HeapLimit {
    /** The size in bytes up to which a cluster's heap is left alone; enough for 10,000 pods. */
    public static final long USUAL_CLUSTER_HEAP = 288L << 20;
    private static final long YOUNG_BYTES = 32L << 20;
    private static final long SLACK_BYTES = 8L << 20;
    private static final String SERIAL_OLD_GENERATION = "Tenured Gen";

    private final LongSupplier usedBytes;
    private final LongUnaryOperator limitForLiveBytes;
    private long limitBytes;

    private HeapLimit(LongSupplier usedBytes, LongUnaryOperator limitForLiveBytes) {
        this.usedBytes = usedBytes;
        this.limitForLiveBytes = limitForLiveBytes;
        this.limitBytes = limitForLiveBytes.applyAsLong(0);
    }

    /**
     * Lets the serial collector's old generation grow by half. Does nothing under another collector. It begins late, so
     * that a short command loads no management classes, and a controller's start is not paused.
     */
    public static void watchOldGeneration() {
        watch(HeapLimit::ofOldGeneration, Duration.ofSeconds(30), Duration.ofSeconds(2));
    }

    /** Lets the whole heap double, for the commands of a cluster, whose heap can fill within seconds. */
    public static void watchCluster() {
        Runtime runtime = Runtime.getRuntime();
        HeapLimit limit = new HeapLimit(() -> runtime.totalMemory() - runtime.freeMemory(), HeapLimit::clusterLimit);
        watch(() -> Optional.of(limit), Duration.ZERO, Duration.ofMillis(200));
    }

    private static void watch(Supplier<Optional<HeapLimit>> choice, Duration delay, Duration interval) {
        Thread.ofPlatform().name("heap-limit").daemon().start(() -> {
            try {
                Thread.sleep(delay);
                Optional<HeapLimit> limit = choice.get();
                while (limit.isPresent()) {
                    limit.get().enforce();
                    Thread.sleep(interval);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    static Optional<HeapLimit> ofOldGeneration() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals(SERIAL_OLD_GENERATION)) {
                return Optional
                        .of(new HeapLimit(() -> pool.getUsage().getUsed(), live -> live + live / 2 + SLACK_BYTES));
            }
        }
        return Optional.empty();
    }

    static long clusterLimit(long liveBytes) {
        return Math.max(USUAL_CLUSTER_HEAP - YOUNG_BYTES, 2 * liveBytes + YOUNG_BYTES);
    }

    void enforce() {
        if (usedBytes.getAsLong() > limitBytes) {
            System.gc();
            limitBytes = limitForLiveBytes.applyAsLong(usedBytes.getAsLong());
        }
    }
}
