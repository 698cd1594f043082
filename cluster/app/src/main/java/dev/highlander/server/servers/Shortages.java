package dev.highlander.server.servers;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Periodic;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.pressure.Pressure;
import dev.highlander.controlplane.node.pressure.Reserve;
import dev.highlander.controlplane.node.pressure.Signal;
import dev.highlander.controlplane.node.pressure.Thresholds;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.report.notify.ServerProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once when the machine runs low on disk or memory. {@code up} evicts nothing for that, because its programs may have no other machine.
 * A shortage ends as a node's pressure does, five minutes after it was last seen.
 */
public final class Shortages implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Shortages.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    private final Path directory;
    private final Consumer<String> warnings;
    private final Closing closing = new Closing();
    private final Map<ServerProblem, String> causes = new ConcurrentHashMap<>();
    private volatile Pressure pressure = Pressure.NONE;

    Shortages(Path directory, Consumer<String> warnings) {
        this.directory = directory;
        this.warnings = warnings;
    }

    /** Watches the memory and the file system of the data directory. */
    public static Shortages watch(Path directory, TimeSource time, InstantSource clock) {
        Shortages shortages = new Shortages(directory, cause -> LOG.warn("{}", cause));
        shortages.closing.add("timer", Periodic.start("shortages", PERIOD, time, () -> {
            try {
                shortages.update(NodeAgent.reserves(directory), clock.instant());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
        return shortages;
    }

    void update(Map<Signal, Reserve> reserves, Instant now) {
        Pressure next = pressure.next(Thresholds.OF_A_DESKTOP, reserves, now);
        pressure = next;
        reserves.forEach((signal, reserve) -> {
            ServerProblem problem = switch (signal) {
                case DISK -> ServerProblem.LOW_DISK;
                case MEMORY -> ServerProblem.LOW_MEMORY;
            };
            if (!next.told().contains(signal)) {
                causes.remove(problem);
            } else if (!causes.containsKey(problem)) {
                String cause = describe(signal, reserve.available() >> 20);
                causes.put(problem, cause);
                warnings.accept(cause);
            }
        });
    }

    private String describe(Signal signal, long mebibytes) {
        return switch (signal) {
            case DISK -> "only " + mebibytes + " MiB are free on the disk of " + directory
                    + "; programs keep running, but no run starts here once it is full";
            case MEMORY -> "only " + mebibytes
                    + " MiB of memory are available; programs keep running, unless the kernel kills one";
        };
    }

    /** The present shortages, each with the measurement at its start. */
    public Map<ServerProblem, String> current() {
        return Map.copyOf(causes);
    }

    @Override
    public void close() {
        closing.close();
    }
}
