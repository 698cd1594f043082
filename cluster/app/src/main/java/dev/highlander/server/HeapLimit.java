package dev.highlander.server;

import java.time.Duration;

/**
 * Keeps the heap proportional to the live data.
 *
 * <p>The parallel collector fills the maximum heap before a full collection. A low maximum stalls a large cluster in
 * GC, and a high one wastes memory on a small cluster. So the maximum is high, and this class triggers a collection
 * whenever the heap has doubled since the last one, as Go does.
 */
public final class HeapLimit {
    /** The heap size in bytes below which no collection is triggered; enough for 10,000 pods. */
    public static final long USUAL = 288L << 20;
    /** The allowance for the young generation. */
    private static final long YOUNG = 32L << 20;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private HeapLimit() {}

    /** Starts monitoring the heap on a daemon thread. */
    public static void watch() {
        Thread.ofPlatform().name("heap-limit").daemon().start(HeapLimit::monitor);
    }

    private static void monitor() {
        Runtime runtime = Runtime.getRuntime();
        long limit = after(0);
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL);
                if (runtime.totalMemory() - runtime.freeMemory() > limit) {
                    System.gc();
                    limit = after(runtime.totalMemory() - runtime.freeMemory());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The heap usage that triggers the next collection.
     *
     * @param living the bytes that survived the last one
     */
    static long after(long living) {
        return Math.max(USUAL - YOUNG, 2 * living + YOUNG);
    }
}
