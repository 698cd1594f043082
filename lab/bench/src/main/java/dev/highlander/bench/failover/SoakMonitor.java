package dev.highlander.bench.failover;

import dev.highlander.bench.failover.LeakDetector.Role;
import dev.highlander.bench.failover.LeakDetector.Subject;
import dev.highlander.bench.failover.LeakDetector.Usage;
import dev.highlander.bench.failover.StatusReader.Reading;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that records the statuses, and the memory and descriptors of controllers and agents, while the faults go on. */
final class SoakMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SoakMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration USAGE_PERIOD = Duration.ofSeconds(10);

    private final StatusReader reader;
    private final SoakRecord record;
    private final Witness witness;
    private final Thread thread = Thread.ofPlatform().name("soak-monitor").daemon().unstarted(this::run);
    private volatile Optional<Reading> latest = Optional.empty();
    private volatile boolean measuringUsage;
    private volatile boolean closed;

    SoakMonitor(StatusReader reader, SoakRecord record, Witness witness) {
        this.reader = reader;
        this.record = record;
        this.witness = witness;
        thread.start();
    }

    /** Starts sampling resource use. Call it once every pod has started. */
    void measureUsage() {
        measuringUsage = true;
    }

    /** Empty while there is no API server or no leader. */
    Optional<Reading> latest() {
        return latest;
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        Duration nextUsage = Duration.ZERO;
        try {
            while (!closed) {
                latest = read();
                if (measuringUsage && latest.isPresent() && witness.now().compareTo(nextUsage) >= 0) {
                    nextUsage = witness.now().plus(USAGE_PERIOD);
                    recordUsage(latest.get());
                }
                witness.pause(PERIOD);
            }
        } catch (InterruptedException | RuntimeException e) {
            LOG.error("event=monitor-failed", e);
            latest = Optional.empty();
            record.fail("the monitor failed: " + e);
        }
    }

    private Optional<Reading> read() throws InterruptedException {
        try {
            Reading reading = reader.read();
            record.add(reading);
            return Optional.of(reading);
        } catch (IOException e) {
            LOG.debug("event=no-reading", e);
            record.noReading(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private void recordUsage(Reading reading) {
        Duration at = witness.now();
        Map<Subject, Usage> usage = new LinkedHashMap<>();
        for (Pod pod : reading.controllers()) {
            measure(Role.CONTROLLER, pod, Processes.controllersOf(pod.getMetadata().getName()), at, usage);
        }
        Stream.of(SoakWorkload.values()).flatMap(workload -> reading.podsOf(workload).stream()).forEach(
                pod -> measure(Role.AGENT, pod, Processes.agentsOf(List.of(pod.getMetadata().getUid())), at, usage));
        record.add(at, usage);
    }

    private static void measure(Role role, Pod pod, List<ProcessHandle> processes, Duration at,
            Map<Subject, Usage> into) {
        for (ProcessHandle process : processes) {
            Processes.residentMebibytes(process.pid())
                    .flatMap(memory -> Processes.descriptors(process).map(count -> new Usage(at, memory, count)))
                    .ifPresent(usage -> into.put(new Subject(role, pod.getMetadata().getName(), process.pid()), usage));
        }
    }
}
