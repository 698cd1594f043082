package dev.highlander.bench.failover;

import dev.highlander.bench.election.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A reading of the machine's cumulative CPU time, in ticks.
 *
 * @param idle the idle and I/O wait time
 */
record CpuLoad(long total, long idle) {
    private static final Duration SAMPLE = Duration.ofSeconds(1);
    private static final Duration BURN = Duration.ofSeconds(30);
    private static final double SATURATED = 0.95;

    static CpuLoad read() throws IOException {
        List<Long> ticks = Stream.of(Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1)).skip(1)
                .limit(8)
                .map(Long::valueOf).toList();
        return new CpuLoad(ticks.stream().mapToLong(Long::longValue).sum(), ticks.get(3) + ticks.get(4));
    }

    /** The CPU utilization since this reading, from 0 to 1. */
    double busySince() throws IOException {
        CpuLoad now = read();
        return 1 - (double) (now.idle - idle) / Math.max(1, now.total - total);
    }

    static double loadAverage() throws IOException {
        return Double.parseDouble(Files.readString(Path.of("/proc/loadavg")).split(" ", -1)[0]);
    }

    /** Keeps all cores busy for a short time, with one busy loop per core unless they are already saturated. */
    static void saturateBriefly(Witness witness, Path log) throws IOException, InterruptedException {
        CpuLoad before = read();
        witness.pause(SAMPLE);
        if (before.busySince() >= SATURATED) {
            return;
        }
        List<Child> loops = new ArrayList<>();
        try {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                loops.add(Child.start("busy loop", List.of("bash", "-c", "while :; do :; done"), log));
            }
            witness.pause(BURN);
        } finally {
            loops.forEach(Child::close);
        }
    }
}
