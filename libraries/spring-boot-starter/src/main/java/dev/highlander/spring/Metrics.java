package dev.highlander.spring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.beans.factory.ObjectProvider;

/** Publishes Micrometer metrics about the leadership and the runs of {@link RunOnce} methods. */
final class Metrics implements MeterBinder, RunListener {
    private static final List<String> OUTCOMES = List.of("success", "failure", "timeout", "lost");
    private static final List<String> SKIP_REASONS = List.of("already_started", "busy", "outdated", "delay", "gave_up",
            "store_error");

    private final CompositeMeterRegistry registries = new CompositeMeterRegistry();
    private final ObjectProvider<Leadership> leadership;
    private final Map<String, AtomicInteger> overdue = new ConcurrentHashMap<>();

    Metrics(ObjectProvider<Leadership> leadership) {
        this.leadership = leadership;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        registries.add(registry);
        // Looked up when read: the registry may be a dependency of the DataSource, and so of the election.
        Gauge.builder("highlander.leader", () -> epoch() > 0 ? 1 : 0).description("1 while this replica is the leader")
                .register(registry);
        Gauge.builder("highlander.leader.epoch", this::epoch)
                .description("The epoch with which this replica leads, or 0")
                .register(registry);
    }

    /** Publishes a job's meters at zero, because Prometheus sees no increase in a series that begins at 1. */
    void declare(String job) {
        OUTCOMES.forEach(outcome -> runs(job, outcome));
        SKIP_REASONS.forEach(reason -> skips(job, reason));
        overdue.computeIfAbsent(job, this::registerOverdue);
    }

    @Override
    public void ran(String job, String outcome, Duration duration) {
        runs(job, outcome).record(duration);
    }

    @Override
    public void skipped(String job, String reason) {
        skips(job, reason).increment();
    }

    @Override
    public void overdue(String job, int runs) {
        overdue.computeIfAbsent(job, this::registerOverdue).set(runs);
    }

    private Timer runs(String job, String outcome) {
        return Timer.builder("highlander.job.runs").description("Runs of a @RunOnce method on this replica")
                .tags("name", job, "outcome", outcome).register(registries);
    }

    private Counter skips(String job, String reason) {
        return Counter.builder("highlander.job.skips").description("Scheduled times that this replica did not run")
                .tags("name", job, "reason", reason).register(registries);
    }

    /** Micrometer warns of a gauge that is registered twice. */
    private AtomicInteger registerOverdue(String job) {
        AtomicInteger count = new AtomicInteger();
        Gauge.builder("highlander.job.overdue", count, AtomicInteger::get)
                .description("Runs on this replica that are taking too long").tags("name", job).register(registries);
        return count;
    }

    private long epoch() {
        Leadership election = leadership.getIfAvailable();
        return election == null ? 0 : election.ownership().map(held -> held.epoch().value()).orElse(0L);
    }
}
