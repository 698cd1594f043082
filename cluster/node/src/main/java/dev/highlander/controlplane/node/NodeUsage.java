package dev.highlander.controlplane.node;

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
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Reads the resource usage of a node's running containers and of the whole machine. */
public final class NodeUsage {
    /** Linux reports 100 ticks a second on every machine that Highlander is built for. */
    private static final long NANOS_OF_TICK = 10_000_000;
    /** The idle and iowait columns of {@code /proc/stat}. */
    private static final List<Integer> IDLE = List.of(4, 5);
    /** Later columns are guest time, which the earlier ones already include. */
    private static final int COUNTED = 8;
    private static final int CONCURRENT_SAMPLES = 64;
    private static final int TIMEOUT_SECONDS = 30;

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
        List<Used> all = containers();
        long cpu = all.stream().mapToLong(used -> used.stats().cpuNanos()).sum();
        long memory = all.stream().mapToLong(used -> used.stats().memoryBytes()).sum();
        // Simulated nodes share the machine, so they report only their containers' sum.
        all.add(new Used("", "", "", clock.instant(), runtime.virtual() ? new Stats(cpu, memory, 0) : machine()));
        return all;
    }

    /** Samples the containers concurrently, because Docker may take a second for each. */
    private List<Used> containers() throws IOException {
        try (ExecutorService samplers = Executors.newFixedThreadPool(CONCURRENT_SAMPLES,
                Thread.ofVirtual().name("node-usage").factory())) {
            List<Callable<Optional<Used>>> samples = new ArrayList<>();
            for (ObservedPod pod : runtime.list()) {
                pod.containers().forEach((name, history) -> {
                    if (history.current() instanceof ContainerState.Running running) {
                        samples.add(
                                () -> runtime.stats(running.attempt()).map(stats -> new Used(pod.record().namespace(),
                                        pod.record().name(), name, clock.instant(), stats)));
                    }
                });
            }
            List<Used> all = new ArrayList<>();
            for (Future<Optional<Used>> sample : samplers.invokeAll(samples, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                sample.get().ifPresent(all::add);
            }
            return all;
        } catch (CancellationException e) {
            throw new IOException("the containers' usage was not read within " + TIMEOUT_SECONDS + " s", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot read a container's usage: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while reading the containers' usage", e);
        }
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
