package dev.highlander.bench.workloads;

import dev.highlander.ownership.time.TimeSource;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Helpers for sleeping, and for measuring this process's CPU time and heap. */
final class Meters {
    private Meters() {}

    static void pause(TimeSource time, Duration span) throws InterruptedException {
        CountDownLatch passed = new CountDownLatch(1);
        time.after(span, passed::countDown);
        if (!passed.await(span.toSeconds() + 60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the timer did not fire");
        }
    }

    /** The live heap, in KiB. */
    static double heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1024.0;
    }

    static Duration processorTime() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? Duration.ofNanos(system.getProcessCpuTime())
                : Duration.ZERO;
    }

    static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }
}
