package dev.highlander.ownership.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts spare carrier threads while no virtual thread gets to run.
 *
 * <p>The JDK has one carrier for each CPU, and does not replace a carrier whose virtual thread is pinned (JEP 491). That
 * can deadlock the process. For example, fabric8 calls {@link ClassLoader#loadClass} on a virtual thread, which unmounts
 * to wait for a jar while it holds the lock of the class. Other virtual threads then wait for that class inside the JVM,
 * where they are pinned. Once they occupy all carriers, the holder of the lock never runs again.
 *
 * <p>Starting our clients on platform threads would not remove the cause: Jackson, Jetty, Logback, Netty and other
 * libraries call {@code loadClass} too, on whichever thread first needs a class.
 *
 * <p>During such a deadlock, logging or loading a class from a jar may block too, so the watchdog's thread does neither.
 */
public final class CarrierWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(CarrierWatchdog.class);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_SPARES_AT_ONCE = 64;
    private static final String CARRIER_CLASS = "jdk.internal.misc.CarrierThread";
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private CarrierWatchdog() {}

    /** A JVM has one scheduler, so the first call starts a daemon thread that watches it until the JVM exits. */
    public static void ensureRunning() {
        if (STARTED.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("carrier-watchdog").start(CarrierWatchdog::watch);
        }
    }

    private static void watch() {
        try {
            while (true) {
                Thread.sleep(PROBE_INTERVAL);
                Thread probe = Thread.ofVirtual().name("carrier-probe").start(() -> {});
                if (!probe.join(PROBE_TIMEOUT)) {
                    startSparesFor(probe);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts twice as many spares after each timeout, because a spare may be pinned by the same lock. */
    private static void startSparesFor(Thread probe) throws InterruptedException {
        Optional<ForkJoinPool> scheduler = findScheduler();
        if (scheduler.isEmpty()) {
            probe.join();
            log(() -> LOG.warn("virtual threads were stalled, and this JDK's scheduler was not found"));
            return;
        }
        int spares = 1;
        do {
            for (int i = 0; i < spares; i++) {
                startSpare(scheduler.get());
            }
            spares = Math.min(2 * spares, MAX_SPARES_AT_ONCE);
        } while (!probe.join(PROBE_TIMEOUT));
        log(() -> LOG.info("virtual threads were stalled, and went on with spare carrier threads"));
    }

    private static Optional<ForkJoinPool> findScheduler() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread instanceof ForkJoinWorkerThread worker && worker.getClass().getName().equals(CARRIER_CLASS)) {
                return Optional.of(worker.getPool());
            }
        }
        return Optional.empty();
    }

    /**
     * A thread that awaits quiescence runs the pool's queued tasks itself, and ends when there are none. Raising the
     * pool's parallelism would not do, because the pool starts no worker for tasks that are already queued.
     */
    private static void startSpare(ForkJoinPool scheduler) {
        Thread.ofPlatform().daemon().name("spare-carrier").start(() -> {
            boolean _ = scheduler.awaitQuiescence(0, TimeUnit.SECONDS);
        });
    }

    private static void log(Runnable line) {
        Thread.ofVirtual().name("carrier-log").start(line);
    }
}
