package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.Stats;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the resource usage of a node's running containers and of the whole machine. */
public final class NodeUsage {
    /** Linux reports 100 ticks a second on every machine that Highlander is built for. */
    private static final long NANOS_OF_TICK = 10_000_000;
    /** The idle and iowait columns of {@code /proc/stat}. */
    private static final List<Integer> IDLE = List.of(4, 5);
    /** Later columns are guest time, which the earlier ones already include. */
    private static final int COUNTED = 8;

    private final ContainerRuntime runtime;
    private final InstantSource clock;

    NodeUsage(ContainerRuntime runtime, InstantSource clock) {
        this.runtime = runtime;
        this.clock = clock;
    }

    /**
     * A usage sample of one container or the node.
     *
     * @param namespace the pod's namespace; empty for the node
     * @param pod the pod; empty for the node
     * @param container the container; empty for the node
     * @param at the time of the sample
     * @param stats the counters since the container or machine started
     */
    public record Used(String namespace, String pod, String container, Instant at, Stats stats) {}

    /** All running containers, then the node. */
    public List<Used> read() throws IOException {
        List<Used> all = new ArrayList<>();
        long cpu = 0;
        long memory = 0;
        for (ObservedPod pod : runtime.list()) {
            for (Map.Entry<String, ContainerHistory> container : pod.containers().entrySet()) {
                if (container.getValue().current() instanceof ContainerState.Running running) {
                    Optional<Stats> stats = runtime.stats(running.attempt());
                    if (stats.isPresent()) {
                        all.add(new Used(pod.record().namespace(), pod.record().name(), container.getKey(),
                                clock.instant(), stats.get()));
                        cpu += stats.get().cpuNanos();
                        memory += stats.get().memoryBytes();
                    }
                }
            }
        }
        // Simulated nodes share the machine, so they report only their containers' sum.
        all.add(new Used("", "", "", clock.instant(), runtime.virtual() ? new Stats(cpu, memory, 0) : machine()));
        return all;
    }

    private static Stats machine() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("/proc/stat"), StandardCharsets.US_ASCII);
        return new Stats(busyTicks(lines.getFirst()) * NANOS_OF_TICK,
                MachineFacts.memory("MemTotal") - MachineFacts.memory("MemAvailable"), 0);
    }

    /** Sums the busy CPU ticks in the first line of {@code /proc/stat} (proc_stat(5)). */
    static long busyTicks(String line) {
        String[] columns = line.strip().split("\\s+", -1);
        long busy = 0;
        for (int i = 1; i < columns.length && i <= COUNTED; i++) {
            busy += IDLE.contains(i) ? 0 : Long.parseLong(columns[i]);
        }
        return busy;
    }
}
