package dev.highlander.bench.cluster;

import java.time.Duration;

/**
 * The measurements for one cluster size.
 *
 * @param elapsed the time from the first namespace until all pods were running
 * @param cpu the server's CPU time in that period
 * @param idleCores the server's CPU use afterwards, without the JIT compilers
 * @param empty the server's memory with its nodes but no pods
 * @param full the server's memory with all pods
 */
record GrowthSample(int nodes, int pods, Duration elapsed, Cpu cpu, double idleCores, Memory empty, Memory full) {
    /** CPU time; {@code compiler} and {@code collector} are parts of {@code total}. */
    record Cpu(Duration total, Duration compiler, Duration collector) {
        Cpu minus(Cpu earlier) {
            return new Cpu(total.minus(earlier.total), compiler.minus(earlier.compiler),
                    collector.minus(earlier.collector));
        }

        Duration withoutCompiler() {
            return total.minus(compiler);
        }
    }

    /**
     * Sizes in bytes.
     *
     * @param stored what counts against the storage quota
     */
    record Memory(long liveHeap, long resident, long stored, long quota) {}

    double millisPerPod(Duration time) {
        return time.toNanos() / 1e6 / pods;
    }

    double kibPerPod(long bytes) {
        return bytes / 1024.0 / pods;
    }

    double netCpuPerPod() {
        return millisPerPod(cpu.withoutCompiler());
    }

    double netHeapPerPod() {
        return kibPerPod(full.liveHeap - empty.liveHeap);
    }

    double netResidentPerPod() {
        return kibPerPod(full.resident - empty.resident);
    }
}
