package dev.highlander.bench.shards;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** Times code by the calling thread's CPU time, which background load barely affects. */
final class CpuTimer {
    private static final int ROUNDS = 7;
    private static final long WARM_UP_NANOS = 150_000_000;
    private static final long ROUND_NANOS = 10_000_000;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    /**
     * Measures an operation after a warm-up.
     *
     * @param step runs the operation the given number of times
     * @return nanoseconds per operation, as the median of several rounds
     */
    double of(IntConsumer step) {
        int count = 1;
        long took = 0;
        for (long spent = 0; spent < WARM_UP_NANOS || took < ROUND_NANOS; spent += took) {
            if (took < ROUND_NANOS) {
                count = Math.min(1 << 30, count * 2);
            }
            took = run(step, count);
        }
        double[] rounds = new double[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            rounds[i] = run(step, count) / (double) count;
        }
        Arrays.sort(rounds);
        return rounds[ROUNDS / 2];
    }

    private long run(IntConsumer step, int count) {
        long begin = threads.getCurrentThreadCpuTime();
        step.accept(count);
        return Math.max(1, threads.getCurrentThreadCpuTime() - begin);
    }

    /** The CPU time of the whole process. */
    static Duration ofAll() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? Duration.ofNanos(system.getProcessCpuTime())
                : Duration.ZERO;
    }
}
