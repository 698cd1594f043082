package dev.highlander.bench.workloads;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.Grant;
import dev.highlander.ownership.time.TimeSource;
import java.util.Optional;
import java.util.UUID;

/** The gate of a program that ignores every request to stop, and so runs from its first grant until its deadline. Thread-safe. */
final class SimulatedGate implements Gate {
    private static final long TICK_NANOS = 10_000_000;

    private final String id = UUID.randomUUID().toString();
    private final String node;
    private final TimeSource time;
    // Guarded by this.
    private Optional<Run> run = Optional.empty();

    /**
     * When and where a program ran.
     *
     * @param until its deadline, which is in the future while it runs
     */
    record Run(String node, long epoch, long from, long until) {}

    SimulatedGate(String node, TimeSource time) {
        this.node = node;
        this.time = time;
    }

    synchronized Optional<Run> run() {
        return run;
    }

    @Override
    public synchronized Optional<GateStatus> status() {
        long now = time.nanos();
        GateStatus.State state = run.map(it -> now < it.until ? GateStatus.State.RUNNING : GateStatus.State.DONE)
                .orElse(GateStatus.State.WAITING);
        return Optional.of(new GateStatus(id, state, run.map(Run::epoch).orElse(0L), Math.floorDiv(now, TICK_NANOS)));
    }

    @Override
    public synchronized void grant(Grant grant) {
        long now = time.nanos();
        long deadline = grant.deadline() * TICK_NANOS;
        if (!grant.stop() && now < deadline && run.map(it -> now < it.until).orElse(true)) {
            run = Optional.of(new Run(node, grant.epoch(), run.map(Run::from).orElse(now), deadline));
        }
    }
}
