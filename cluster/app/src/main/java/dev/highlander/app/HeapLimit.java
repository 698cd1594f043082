package dev.highlander.app;

import java.time.Duration;

/**
 * Lets the heap grow only when what lives in it needs the room.
 *
 * <p>The parallel collector takes all the memory that it may have before it looks what of it is still needed. With little to have, a crowded cluster stands still while
 * it collects; with much, a small one takes much. So it may have a good part of the machine's memory, and is told to collect when the heap has doubled
 * since it last did, as Go does.
 */
public final class HeapLimit {
    /** Enough for ten thousand pods: below that nobody asks to collect. In bytes. */
    public static final long USUAL = 288L << 20;
    /** Objects of which it is not known yet whether they stay. */
    private static final long YOUNG = 32L << 20;
    private static final Duration LOOK_EVERY = Duration.ofMillis(200);

    private HeapLimit() {}

    /** Begins to look, until the process ends. */
    public static void watch() {
        Thread.ofPlatform().name("heap-limit").daemon().start(HeapLimit::look);
    }

    private static void look() {
        Runtime runtime = Runtime.getRuntime();
        long limit = after(0);
        try {
            while (true) {
                Thread.sleep(LOOK_EVERY);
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
     * How much there may be before the next collection.
     *
     * @param living what the last one has left, in bytes
     */
    static long after(long living) {
        return Math.max(USUAL - YOUNG, 2 * living + YOUNG);
    }
}
