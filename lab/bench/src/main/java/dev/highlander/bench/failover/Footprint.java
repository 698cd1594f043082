package dev.highlander.bench.failover;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The resource use of an idle, single-threaded process.
 *
 * @param mebibytes its RSS
 * @param millicores its CPU use, from the scheduler's nanosecond counter
 */
record Footprint(double mebibytes, double millicores) {
    /** Measures all processes over the same period. */
    static List<Footprint> of(List<ProcessHandle> processes, Witness witness, Duration length)
            throws IOException, InterruptedException {
        List<Long> before = new ArrayList<>();
        for (ProcessHandle process : processes) {
            before.add(cpuNanos(process));
        }
        Duration began = witness.now();
        witness.pause(length);
        double nanos = (double) witness.now().minus(began).toNanos();
        List<Footprint> footprints = new ArrayList<>();
        for (int i = 0; i < processes.size(); i++) {
            ProcessHandle process = processes.get(i);
            footprints.add(new Footprint(Processes.residentMebibytes(process.pid()).orElseThrow(() -> ended(process)),
                    1000 * (cpuNanos(process) - before.get(i)) / nanos));
        }
        return footprints;
    }

    private static long cpuNanos(ProcessHandle process) throws IOException {
        String statistics = Processes.read(process, "schedstat");
        if (statistics.isEmpty()) {
            throw ended(process);
        }
        return Long.parseLong(statistics.split(" ", -1)[0]);
    }

    private static IOException ended(ProcessHandle process) {
        return new IOException("process " + process.pid() + " ended while its footprint was measured");
    }
}
