package dev.highlander.workloads.simulation;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import java.util.Optional;
import java.util.Set;

/** The gates that follow each other in a main container. When its deadline comes, the program ignores the stop signal and runs until it is killed. */
final class GateModel implements Gate {
    /** In hundredths of a second, as the gate's clock. */
    private static final long WARNING = Shape.LEASE.toMillis() / 100;
    private static final long STOP_TIME = 200;

    private final GuardedPodModel pod;
    private final Cluster cluster;
    private String id = "";
    private State state = State.DONE;
    private Set<Flag> flags = Set.of();
    private Optional<Grant> grant = Optional.empty();
    private long clock;
    private long epoch;
    private long deadline;
    private long endsAt;
    private long startedAt;

    /** What ends a program. */
    enum End {
        FAULT, DEADLINE, AGENT, KUBELET
    }

    GateModel(GuardedPodModel pod) {
        this.pod = pod;
        this.cluster = pod.cluster;
    }

    @Override
    public Optional<GateStatus> status() {
        return id.isEmpty()
                ? Optional.empty()
                : Optional.of(new GateStatus(id, state, epoch, clock, flags,
                        pod.main.running ? Liveness.ALIVE : Liveness.DEAD));
    }

    @Override
    public void grant(Grant given) {
        grant = Optional.of(given).filter(_ -> given.gate().equals(id));
    }

    String id() {
        return id;
    }

    boolean waits() {
        return state == State.WAITING;
    }

    /** Whether the program runs, and has not been told to stop. */
    boolean runs() {
        return state == State.RUNNING;
    }

    boolean hasProcesses() {
        return (runs() || state == State.STOPPING) && cluster.now() / 10 < deadline;
    }

    /** For how long the program has run. */
    long age() {
        return runs() ? cluster.now() - startedAt : -1;
    }

    void start() {
        id = "gate-" + cluster.unique();
        state = State.WAITING;
        flags = Set.of();
        grant = Optional.empty();
        epoch = 0;
    }

    void tick() {
        clock = cluster.now() / 10;
        grant.filter(given -> given.epoch() == epoch)
                .ifPresent(given -> deadline = Math.max(deadline, given.deadline()));
        if (grant.filter(Grant::stop).isPresent()) {
            stop(End.AGENT, Set.of(), STOP_TIME);
        }
        if (waits()) {
            grant.filter(given -> clock < given.deadline() - 2 * WARNING).ifPresent(this::startProgram);
        } else if (runs() && clock >= deadline - WARNING) {
            stop(End.DEADLINE, Set.of(Flag.NOT_RENEWED), WARNING);
        } else if (state == State.STOPPING && clock >= Math.min(endsAt, deadline)) {
            exit();
        }
    }

    void terminate() {
        stop(End.KUBELET, Set.of(Flag.TERMINATING), STOP_TIME);
    }

    void kill() {
        stop(End.FAULT, Set.of(Flag.FAILED), 0);
        exit();
    }

    private void startProgram(Grant given) {
        state = State.RUNNING;
        epoch = given.epoch();
        deadline = given.deadline();
        startedAt = cluster.now();
        cluster.checker.started(pod);
    }

    private void stop(End end, Set<Flag> why, long within) {
        if (runs()) {
            cluster.checker.stopped(pod, end);
            state = State.STOPPING;
            flags = why;
            endsAt = clock + within;
        } else if (waits()) {
            exit();
        }
    }

    private void exit() {
        state = State.DONE;
        pod.main.exit();
    }
}
