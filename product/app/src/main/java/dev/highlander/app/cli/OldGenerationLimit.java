package dev.highlander.app.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;

/**
 * Collects the serial collector's old generation whenever it has grown by half.
 *
 * <p>On JDK 25 that collector expands the old generation up to the maximum heap before it first collects it, so resident memory would rise with every
 * promoted object. The pause depends on the live data, and is no longer than the one that the collector would make later.
 */
public final class OldGenerationLimit {
    private static final String SERIAL_POOL = "Tenured Gen";
    private static final long SLACK_BYTES = 8L << 20;
    /** A command that ends sooner loads no management classes, and a controller's start is not paused. */
    private static final Duration FIRST_CHECK = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final MemoryPoolMXBean pool;
    private long limitBytes = SLACK_BYTES;

    private OldGenerationLimit(MemoryPoolMXBean pool) {
        this.pool = pool;
    }

    /** Enforces the limit until the process ends. Does nothing under another collector. */
    public static void start() {
        Thread.ofPlatform().name("old-generation-limit").daemon().start(() -> {
            try {
                Thread.sleep(FIRST_CHECK);
                Optional<OldGenerationLimit> limit = ofThisJvm();
                while (limit.isPresent()) {
                    limit.get().enforce();
                    Thread.sleep(INTERVAL);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    static Optional<OldGenerationLimit> ofThisJvm() {
        return ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getName().equals(SERIAL_POOL))
                .findFirst().map(OldGenerationLimit::new);
    }

    void enforce() {
        if (pool.getUsage().getUsed() > limitBytes) {
            System.gc();
            long live = pool.getUsage().getUsed();
            limitBytes = live + live / 2 + SLACK_BYTES;
        }
    }
}
