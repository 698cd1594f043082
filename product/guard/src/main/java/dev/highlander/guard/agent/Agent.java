package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.GuardLease.Result;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Holds a lease for a gate.
 *
 * <ol>
 * <li>It reads the gate's clock, then acquires or renews the lease, then grants the gate that reading plus a little less than the lease's duration. So the
 * deadline passes before the lease can expire elsewhere, however long any of the three steps took.
 * <li>It acquires only for a gate that waits, and renews as long as the gate lives, also during a shutdown and while the gate gets no CPU.
 * <li>If the acquisition took more than a third of the lease, it renews once before it lets the program start.
 * <li>It releases when the gate confirms that no process is left, or when the gate has died, which kills them. The lease of a gate that has just gone silent
 * expires.
 * <li>While renewals fail it asks the lease's witnesses, and grants in the same way what they vouch for.
 * <li>If it finds that the lease has expired or has another holder, it has the program killed at once. That happens after a hypervisor has paused the
 * machine, which also stops the gate's clock. An orderly shutdown could overwrite the successor's data.
 * </ol>
 *
 * <p>The claim is the gate's id, so an agent that is restarted goes on with it. Call {@link #step} from one thread.
 */
public final class Agent {
    /** The part of the lease that the gate gets. The rest is for clocks that differ by 1 %, and for the time that a kill takes. */
    private static final double USABLE = 0.95;
    private static final long NANOS_PER_HUNDREDTH = 10_000_000;
    private static final Duration GATE_POLL = Duration.ofMillis(100);
    private static final Duration GATE_POLL_IN_TRANSITION = Duration.ofMillis(10);
    private static final Duration SHORTEST_RETRY = Duration.ofMillis(20);

    private final Gate gate;
    private final GuardLease lease;
    private final Duration duration;
    private final Duration holdAtLeast;
    private final TimeSource time;
    private final Listener listener;
    private final ExponentialBackoff backoff;
    private final RandomGenerator jitter;
    private Optional<GateStatus> last = Optional.empty();
    /** A gate that was replaced before its lease was released. */
    private Optional<GateStatus> predecessor = Optional.empty();
    private long reportedAt;
    private long seenAliveAt;
    private long diedAt;
    /** The gate's clock is at least this many nanoseconds ahead of this agent's; both run at the rate of one kernel. */
    private long clockOffset;
    private boolean starved;
    private long dueAt;
    private long heldEpoch;
    private long heldSince;
    private boolean released;
    private int failures;
    /** When the clock was read for the last grant. */
    private long grantedAt;
    private long extendAt;
    private boolean onWitnesses;
    private boolean refused;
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

        /** The gate lives but has not run for this long, as under a CPU limit that its program uses up. The lease is still renewed. Told once. */
        default void starved(Duration silence) {}

        /** Witnesses have begun to vouch for the lease, or it is renewed again after they did. */
        default void onWitnesses(boolean vouched) {}

        /** The witnesses do not all vouch. They are asked again; told once. */
        default void notVouched(IOException reason) {}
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
        this.backoff = ExponentialBackoff.doubling(duration.dividedBy(60), duration.dividedBy(6));
        this.jitter = new SplittableRandom(time.nanos());
        this.extendAt = time.nanos();
    }

    /** Does what is due. Returns how long to sleep, unless the lease changes. */
    public Duration step() {
        try {
            gate.status().ifPresent(this::note);
            if (last.isEmpty() || released) {
                return GATE_POLL;
            }
            GateStatus status = last.get();
            // A restarted agent does not know how much of the lease is left, so it asks the witnesses first.
            if ((failures > 0 || heldEpoch == 0) && isPresent(status) && extend(status)) {
                return GATE_POLL_IN_TRANSITION;
            }
            if (time.nanos() - dueAt >= 0 || (failures == 0 && (isOver(status) || lease.changed()))) {
                act(status);
                failures = 0;
            }
        } catch (IOException e) {
            if (failures++ == 0) {
                listener.failed(e);
            }
            dueAt = time.nanos() + retryDelay(e).toNanos();
        }
        boolean inTransition = heldEpoch > 0
                && last.filter(status -> status.state() != State.RUNNING).isPresent() && isFresh();
        return inTransition ? GATE_POLL_IN_TRANSITION : GATE_POLL;
    }

    /**
     * Sends a heartbeat if one is due while {@link #step} waits for the API server, so that a dead connection delays none. To the protocol, a pending write
     * is the same as one that has timed out. For the agent's thread.
     */
    public void whileWaiting() throws IOException {
        if (heldEpoch > 0 && !refused && last.isPresent()) {
            boolean _ = extend(last.get());
        }
    }

    /** How long a request for the lease may take now: for a holder, until half of the lease has passed, or without witnesses until the program must stop. For the agent's thread. */
    public Duration requestTimeout() {
        Duration left = percent(hasWitnesses() ? (starved ? 35 : 50) : 80).minus(time.since(grantedAt));
        return isHolding() ? Collections.max(List.of(left, percent(10))) : duration.dividedBy(3);
    }

    /** How long a holder whose renewals succeed, or an agent that is denied the lease, may sleep if it is woken by its gate's and its lease's changes. Zero for any other. */
    public Duration quietTime() {
        State steady = heldEpoch > 0 ? State.RUNNING : State.WAITING;
        boolean quiet = failures == 0 && !released && last.filter(status -> status.state() == steady).isPresent();
        return quiet ? Duration.ofNanos(Math.clamp(dueAt - time.nanos(), 0, renewal().toNanos())) : Duration.ZERO;
    }

    /** From now on it stops a program that runs, and starts none. Thread-safe. */
    public void retire() {
        retired = true;
    }

    /** Whether the present gate has ended, and its lease is known to be free of it. For the agent's thread. */
    public boolean isReleased() {
        return released;
    }

    /** Whether nothing is left to do for the present gate: its lease is released, or it has gone silent, or there is none. */
    public boolean idle() {
        if (last.isEmpty() || released) {
            return true;
        }
        GateStatus status = last.get();
        if (status.ended() || isCrashed(status)) {
            // A completion that is not recorded would be repeated.
            return failures > 0 && status.state() != State.COMPLETED;
        }
        return !isPresent(status);
    }

    private void note(GateStatus status) {
        long now = time.nanos();
        long offset = status.clock() * NANOS_PER_HUNDREDTH - now;
        boolean same = last.filter(before -> before.id().equals(status.id())).isPresent();
        if (same) {
            clockOffset = Math.max(clockOffset, offset);
            if (last.get().clock() != status.clock() || last.get().state() != status.state()) {
                reportedAt = now;
            }
        } else {
            if (heldEpoch > 0 && !released) {
                predecessor = last.filter(before -> before.ended() || diesWithItsProgram(before));
            }
            end("its gate was replaced");
            released = false;
            starved = false;
            clockOffset = offset;
            // Without a lock, the file may be what a dead gate has left: only a change shows life.
            reportedAt = status.liveness() == Liveness.ALIVE ? now : now - duration.toNanos();
            dueAt = now;
        }
        if (status.liveness() == Liveness.ALIVE) {
            seenAliveAt = now;
        } else if (!same || last.get().liveness() == Liveness.ALIVE) {
            diedAt = now;
        }
        last = Optional.of(status);
    }

    private void act(GateStatus status) throws IOException {
        if (predecessor.isPresent()) {
            lease.release(predecessor.get().id(), outcome(predecessor.get()), Duration.ZERO);
            predecessor = Optional.empty();
        }
        if (isOver(status)) {
            Duration reserved = heldEpoch > 0 && status.epoch() > 0
                    ? holdAtLeast.minus(time.since(heldSince))
                    : Duration.ZERO;
            Outcome outcome = outcome(status);
            lease.release(status.id(), outcome, reserved);
            released = true;
            end(switch (outcome) {
                case STOPPED, COMPLETED -> "released";
                case CRASHED -> "the program has failed or was killed";
                case RENEWAL_FAILED -> "the gate stopped the program, because the lease was not renewed in time";
            });
            return;
        }
        if (isCrashed(status)) {
            return;
        }
        if (!isPresent(status)) {
            end("its gate is silent");
            return;
        }
        if (!isFresh() && !starved) {
            starved = true;
            listener.starved(time.since(reportedAt));
        }
        long sent = time.nanos();
        Result result = hold(status);
        // A program that started on a nearly spent lease would be stopped before its first renewal.
        boolean startsProgram = result instanceof Result.Held && heldEpoch == 0 && status.state() == State.WAITING;
        if (startsProgram && time.since(sent).compareTo(duration.dividedBy(3)) > 0) {
            sent = time.nanos();
            result = hold(status);
        }
        switch (result) {
            case Result.Held(long epoch, boolean stop) -> {
                grant(new Grant(status.id(), epoch, deadline(sent, duration), stop || retired), sent);
                // The watchdog kills a starved gate's program early, so an outage must begin with more of the lease left.
                dueAt = sent + renewal().toNanos() / (starved ? 2 : 1);
                setOnWitnesses(false);
            }
            case Result.Denied denial -> {
                if (status.epoch() > 0 && lease.isSuperseded()) {
                    gate.kill(status.id(), status.epoch());
                } else if (status.epoch() > 0) {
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

    private Result hold(GateStatus status) throws IOException {
        return lease.hold(status.id(), status.state() == State.WAITING && !retired);
    }

    /** Asks the witnesses if that is due, and returns whether it was. It takes time, so the gate's status is to be read again. */
    private boolean extend(GateStatus status) throws IOException {
        long sent = time.nanos();
        if (sent - extendAt < 0 || status.epoch() == 0 || status.ended() || !hasWitnesses()) {
            return false;
        }
        try {
            GuardLease.Extension extension = lease.extend(status.id());
            grant(new Grant(status.id(), extension.epoch(), deadline(sent, extension.duration()), retired), sent);
            setOnWitnesses(failures > 0);
        } catch (IOException e) {
            if (!refused) {
                listener.notVouched(e);
            }
            refused = true;
            extendAt = time.nanos() + duration.toNanos() / 30;
            // A store that clusters share can report a successor while the API server is away.
            if (lease.isSuperseded()) {
                gate.kill(status.id(), status.epoch());
            }
        }
        return true;
    }

    private long deadline(long sent, Duration span) {
        return (sent + clockOffset) / NANOS_PER_HUNDREDTH + (long) (span.toMillis() * USABLE / 10);
    }

    private void grant(Grant grant, long sent) throws IOException {
        gate.grant(grant);
        grantedAt = sent;
        extendAt = sent + renewal().toNanos() / (starved ? 2 : 1);
        refused = false;
        if (grant.epoch() != heldEpoch) {
            heldEpoch = grant.epoch();
            heldSince = sent;
            listener.acquired(heldEpoch);
        }
    }

    private void setOnWitnesses(boolean vouched) {
        if (vouched != onWitnesses) {
            onWitnesses = vouched;
            listener.onWitnesses(vouched);
        }
    }

    /** Backs off and honours {@code Retry-After}, but a holder tries ever more often as the stop signal comes closer. */
    private Duration retryDelay(IOException failure) {
        Duration delay = Collections.max(List.of(backoff.jittered(failures, jitter),
                failure instanceof KubernetesApi.RejectedException rejected ? rejected.retryAfter() : Duration.ZERO));
        Duration longest = isHolding()
                ? Collections.max(List.of(percent(85).minus(time.since(grantedAt)).dividedBy(4), backoff.initial()))
                : duration.dividedBy(3);
        return Collections.min(List.of(delay, longest));
    }

    private boolean isHolding() {
        return heldEpoch > 0 && time.since(grantedAt).compareTo(duration) < 0;
    }

    private boolean hasWitnesses() {
        return last.filter(status -> lease.hasWitnesses(status.id())).isPresent();
    }

    private Duration percent(int part) {
        return duration.multipliedBy(part).dividedBy(100);
    }

    private void end(String reason) {
        onWitnesses = false;
        if (heldEpoch > 0) {
            listener.ended(heldEpoch, reason);
            heldEpoch = 0;
        }
    }

    /** Whether no process of the gate's program is left. After a crash the kernel gets as much time for that as after a deadline. */
    private boolean isOver(GateStatus status) {
        return status.ended() || (isCrashed(status)
                && time.since(diedAt).toMillis() >= Math.min(1000, duration.toMillis() * (1 - USABLE)));
    }

    /** A gate that runs a program counts as present without a report: the watchdog enforces its deadline. */
    private boolean isPresent(GateStatus status) {
        return switch (status.liveness()) {
            case ALIVE -> isFresh()
                    || (status.state() != State.WAITING && time.since(seenAliveAt).compareTo(renewal()) < 0);
            case DEAD -> false;
            case UNKNOWN -> isFresh();
        };
    }

    private static boolean isCrashed(GateStatus status) {
        return status.liveness() == Liveness.DEAD && !status.ended() && diesWithItsProgram(status);
    }

    private static boolean diesWithItsProgram(GateStatus status) {
        return status.liveness() != Liveness.UNKNOWN && !status.flags().contains(Flag.UNKILLABLE);
    }

    private static Outcome outcome(GateStatus status) {
        if (status.state() == State.COMPLETED) {
            return Outcome.COMPLETED;
        }
        if (status.flags().contains(Flag.NOT_RENEWED)) {
            return Outcome.RENEWAL_FAILED;
        }
        boolean killed = status.state() == State.RUNNING && !status.flags().contains(Flag.TERMINATING);
        return killed || status.flags().contains(Flag.FAILED) ? Outcome.CRASHED : Outcome.STOPPED;
    }

    private boolean isFresh() {
        return time.since(reportedAt).compareTo(renewal()) < 0;
    }

    private Duration renewal() {
        return duration.dividedBy(6);
    }
}
