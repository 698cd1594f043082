package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Stats;
import java.io.IOException;
import java.util.List;

/** Measures a running attempt by its cgroups, or by the sum of its processes where it has none. */
final class ProcessStats {
    // Linux reports 100 ticks a second and 4 KiB pages on every machine that Highlander is built for.
    private static final long NANOS_PER_TICK = 10_000_000;
    private static final long BYTES_PER_PAGE = 4096;

    private ProcessStats() {}

    static Stats of(AttemptDirectory directory, Cgroups cgroups) throws IOException {
        List<ProcStat> processes = ProcessTree.ofProgram(directory, cgroups);
        long pages = processes.stream().mapToLong(ProcStat::pages).sum();
        long ticks = processes.stream().mapToLong(ProcStat::cpuTicks).sum();
        return new Stats(cgroups.cpuNanos(directory.attempt()).orElse(ticks * NANOS_PER_TICK),
                cgroups.memory(directory.attempt()).orElse(pages * BYTES_PER_PAGE), processes.size());
    }
}
