package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.GuardLease.Result;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds a lease for a gate.
 *
 * <ol>
 * <li>It reads the gate's clock, then acquires or renews the lease, then grants the gate that reading plus a little less than the lease's duration. So the
 * deadline passes before the lease can expire elsewhere, however long any of the three steps took.
 * <li>It acquires only for a gate that waits, and renews as long as the gate reports, also during a shutdown.
 * <li>It releases only when the gate confirms that no process is left. The lease of a gate that has just gone silent expires.
 * </ol>
 *
 * <p>The claim is the gate's id, so an agent that is restarted goes on with it. Call {@link #step} from one thread.
 */
public final class Agent {
    /** The part of the lease that the gate gets. The rest is for clocks that differ by 1 %, and for the time that a kill takes. */
    private static final double USABLE = 0.95;
    private static final Duration GATE_POLL = Duration.ofMillis(100);
    private static final Duration GATE_POLL_IN_TRANSITION = Duration.ofMillis(10);
    private static final Duration SHORTEST_RETRY = Duration.ofMillis(20);

    private final Gate gate;
    private final GuardLease lease;
    private final Duration duration;
    private final Duration holdAtLeast;
    private final TimeSource time;
    private final Listener listener;
    private Optional<GateStatus> last = Optional.empty();
    private long reportedAt;
    private long dueAt;
    private long heldEpoch;
    private long heldSince;
    private boolean released;
    private boolean failing;
    private volatile boolean retired;

    /** Told what happens, on the agent's thread. */
    public interface Listener {
        /** The gate has been granted this epoch. */
        default void acquired(long epoch) {}

        /** The lease is not to be had; told at each attempt. */
        default void denied(Result.Denied denial) {}

        /** The lease is no longer this agent's, for this reason. */
        default void ended(long epoch, String reason) {}

        /** A request has failed after one that had not; it is tried again. */
        default void failed(IOException failure) {}
    }

    /**
     * An agent that has not looked at its gate yet.
     *
     * @param duration that of the lease
     * @param holdAtLeast for how long after the grant nobody else is to get the lease, even if the program ends sooner
     */
    public Agent(Gate gate, GuardLease lease, Duration duration, Duration holdAtLeast, TimeSource time,
            Listener listener) {
        this.gate = gate;
        this.lease = lease;
        this.duration = duration;
        this.holdAtLeast = holdAtLeast;
        this.time = time;
        this.listener = listener;
    }

    /** Does what is due. Returns how long to sleep, unless the lease changes. */
    public Duration step() {
        try {
            gate.status().ifPresent(this::note);
            if (last.isEmpty() || released) {
                return GATE_POLL;
            }
            GateStatus status = last.get();
            if (time.nanos() - dueAt >= 0 || (!failing && (status.ended() || lease.changed()))) {
                act(status);
                failing = false;
            }
        } catch (IOException e) {
            if (!failing) {
                listener.failed(e);
            }
            failing = true;
            dueAt = time.nanos() + duration.toNanos() / 60;
        }
        boolean inTransition = heldEpoch > 0
                && last.filter(status -> status.state() != GateStatus.State.RUNNING).isPresent() && isFresh();
        return inTransition ? GATE_POLL_IN_TRANSITION : GATE_POLL;
    }

    /** From now on it stops a program that runs, and starts none. Thread-safe. */
    public void retire() {
        retired = true;
    }

    /** Whether nothing is left to do for the present gate: its lease is released, or it has gone silent, or there is none. */
    public boolean idle() {
        return last.isEmpty() || released || (last.get().ended() ? failing : !isFresh());
    }

    private void note(GateStatus status) {
        if (last.filter(before -> before.id().equals(status.id())).isEmpty()) {
            end("its gate was replaced");
            released = false;
            // The file may be what a dead gate has left: only a change shows life.
            reportedAt = time.nanos() - duration.toNanos();
            dueAt = time.nanos();
        } else if (!last.get().equals(status)) {
            reportedAt = time.nanos();
        }
        last = Optional.of(status);
    }

    private void act(GateStatus status) throws IOException {
        if (status.ended()) {
            Duration reserved = heldEpoch > 0 && status.epoch() > 0
                    ? holdAtLeast.minus(time.since(heldSince))
                    : Duration.ZERO;
            lease.release(status.id(), status.state() == GateStatus.State.COMPLETED, reserved);
            released = true;
            end("released");
            return;
        }
        if (!isFresh()) {
            end("its gate is silent");
            return;
        }
        long sent = time.nanos();
        switch (lease.hold(status.id(), status.state() == GateStatus.State.WAITING && !retired)) {
            case Result.Held(long epoch, boolean stop) -> {
                gate.grant(new Grant(status.id(), epoch, status.clock() + (long) (duration.toMillis() * USABLE / 10),
                        stop || retired));
                dueAt = sent + renewal().toNanos();
                if (epoch != heldEpoch) {
                    heldEpoch = epoch;
                    heldSince = sent;
                    listener.acquired(epoch);
                }
            }
            case Result.Denied denial -> {
                if (status.epoch() > 0) {
                    gate.grant(new Grant(status.id(), status.epoch(), 0, true));
                }
                end("lost");
                boolean soon = status.epoch() == 0 && !retired && denial.retry().compareTo(renewal()) < 0;
                dueAt = time.nanos()
                        + (soon ? Math.max(denial.retry().toNanos(), SHORTEST_RETRY.toNanos()) : renewal().toNanos());
                listener.denied(denial);
            }
        }
    }

    private void end(String reason) {
        if (heldEpoch > 0) {
            listener.ended(heldEpoch, reason);
            heldEpoch = 0;
        }
    }

    private boolean isFresh() {
        return time.since(reportedAt).compareTo(renewal()) < 0;
    }

    private Duration renewal() {
        return duration.dividedBy(6);
    }
}
