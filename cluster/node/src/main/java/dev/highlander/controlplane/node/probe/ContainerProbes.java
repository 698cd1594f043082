package dev.highlander.controlplane.node.probe;

import dev.highlander.controlplane.node.plan.Health;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Probe;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the probes of one container attempt until {@link #close()}.
 *
 * <p>Each probe runs at its own period, and never overlaps itself. Liveness and readiness probes wait for the startup
 * probe to succeed.
 */
public final class ContainerProbes implements AutoCloseable {
    private final Attempt attempt;
    private final Container container;
    private final Prober prober;
    private final TimeSource time;
    private final Runnable changed;
    private final BiConsumer<String, String> events;
    /** Guarded by this. */
    private final Map<ProbeState.Kind, ProbeState> states = new EnumMap<>(ProbeState.Kind.class);
    private final Map<ProbeState.Kind, Probe> probes = new EnumMap<>(ProbeState.Kind.class);
    /** Guarded by this. */
    private final List<TimeSource.Cancellable> timers = new ArrayList<>();
    /** Guarded by this. */
    private final List<Thread> asking = new ArrayList<>();
    /** Guarded by this. */
    private boolean closed;
    /** Guarded by this. */
    private Optional<String> fatalFailure = Optional.empty();

    /**
     * Creates the probes without starting them.
     *
     * @param changed called when {@link #health()} may have changed; must not block
     * @param events receives the reason and message of warnings
     * @param wasReady whether an earlier agent last reported the container as ready
     */
    public ContainerProbes(Attempt attempt, Container container, Prober prober, TimeSource time, Runnable changed,
            BiConsumer<String, String> events, boolean wasReady) {
        this.attempt = attempt;
        this.container = container;
        this.prober = prober;
        this.time = time;
        this.changed = changed;
        this.events = events;
        put(ProbeState.Kind.STARTUP, container.getStartupProbe(), false);
        put(ProbeState.Kind.LIVENESS, container.getLivenessProbe(), false);
        put(ProbeState.Kind.READINESS, container.getReadinessProbe(), wasReady);
        if (wasReady && probes.containsKey(ProbeState.Kind.STARTUP)) {
            states.put(ProbeState.Kind.STARTUP, ProbeState.restored(true));
        }
    }

    public Attempt attempt() {
        return attempt;
    }

    /** Starts probing. Initial delays count from the container's start time. */
    public void start(Instant startedAt, InstantSource clock) {
        Duration age = Duration.between(startedAt, clock.instant());
        probes.forEach((kind, probe) -> schedule(kind, seconds(probe.getInitialDelaySeconds(), 0).minus(age)));
    }

    /** Returns the combined probe results. */
    public synchronized Health health() {
        ProbeState startup = states.get(ProbeState.Kind.STARTUP);
        ProbeState liveness = states.get(ProbeState.Kind.LIVENESS);
        ProbeState readiness = states.get(ProbeState.Kind.READINESS);
        boolean started = startup == null || startup.verdict() == ProbeState.Verdict.SUCCESS;
        boolean ready = started && (readiness == null || readiness.verdict() == ProbeState.Verdict.SUCCESS);
        return new Health(started, ready, verdict("startup", startup).or(() -> verdict("liveness", liveness)));
    }

    /** The failure of a startup or liveness probe for which the container is to be killed. */
    public synchronized Optional<String> fatalFailure() {
        return fatalFailure;
    }

    @Override
    public synchronized void close() {
        closed = true;
        timers.forEach(TimeSource.Cancellable::cancel);
        asking.forEach(Thread::interrupt);
    }

    private void put(ProbeState.Kind kind, @Nullable Probe probe, boolean restored) {
        if (probe == null) {
            return;
        }
        probes.put(kind, probe);
        states.put(kind, restored ? ProbeState.restored(true) : ProbeState.initial(kind));

    }

    private Optional<String> verdict(String kind, @Nullable ProbeState state) {
        return state != null && state.verdict() == ProbeState.Verdict.FAILURE
                ? Optional.of("Container " + container.getName() + " failed " + kind + " probe, will be restarted")
                : Optional.empty();
    }

    private synchronized void schedule(ProbeState.Kind kind, Duration delay) {
        if (!closed) {
            timers.removeIf(_ -> timers.size() > 8);
            timers.add(time.after(delay, () -> ask(kind)));
        }
    }

    private synchronized void ask(ProbeState.Kind kind) {
        if (closed || health().verdict().isPresent()) {
            return; // the container is about to be killed
        }
        boolean held = kind != ProbeState.Kind.STARTUP && !health().started();
        boolean past = kind == ProbeState.Kind.STARTUP && health().started();
        if (past) {
            return;
        }
        if (held) {
            schedule(kind, Duration.ofMillis(100));
            return;
        }
        Thread thread = Thread.ofVirtual().name("node-probe-" + attempt + "-" + kind.title())
                .unstarted(() -> turn(kind));
        asking.removeIf(asked -> !asked.isAlive() && asked.getState() == Thread.State.TERMINATED);
        asking.add(thread);
        thread.start();
    }

    private void turn(ProbeState.Kind kind) {
        Probe probe = Objects.requireNonNull(probes.get(kind));
        try {
            ProbeResult result = result(probe);
            apply(kind, probe, result);
            schedule(kind, seconds(probe.getPeriodSeconds(), 10));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private ProbeResult result(Probe probe) throws InterruptedException {
        Duration timeout = seconds(probe.getTimeoutSeconds(), 1);
        if (probe.getExec() != null) {
            return prober.exec(attempt, probe.getExec(), timeout);
        }
        if (probe.getHttpGet() != null) {
            return prober.http(attempt, container, probe.getHttpGet(), timeout);
        }
        if (probe.getTcpSocket() != null) {
            return prober.tcp(attempt, container, probe.getTcpSocket(), timeout);
        }
        return probe.getGrpc() == null
                ? ProbeResult.bad("the probe has no handler; expected exec, httpGet, tcpSocket or grpc")
                : prober.grpc(attempt, probe.getGrpc(), timeout);
    }

    private void apply(ProbeState.Kind kind, Probe probe, ProbeResult result) {
        boolean news;
        String failure = kind.title() + " probe failed: " + result.output();
        synchronized (this) {
            if (closed) {
                return;
            }
            Health before = health();
            states.computeIfPresent(kind,
                    (_, state) -> state.after(result.success(), number(probe.getSuccessThreshold(), 1),
                            number(probe.getFailureThreshold(), 3)));
            news = !before.equals(health());
            if (!result.success() && kind != ProbeState.Kind.READINESS
                    && verdict(kind.title(), states.get(kind)).isPresent()) {
                fatalFailure = Optional.of(failure);
            }
        }
        if (!result.success()) {
            events.accept("Unhealthy", failure);
        }
        if (news) {
            changed.run();
        }
    }

    private static int number(@Nullable Integer value, int otherwise) {
        return value == null ? otherwise : value;
    }

    private static Duration seconds(@Nullable Integer value, int otherwise) {
        return Duration.ofSeconds(number(value, otherwise));
    }
}
