package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A held lease: its epoch, which is the fencing token, and the time for which the holder may still act. Thread-safe.
 *
 * <p>While {@link #isHeld()} returns true, no other elector on the same store holds this lease, provided that the
 * clocks' rates differ by less than the configured drift and the store keeps its data. A write can still arrive late,
 * because the process may pause after the check. So send {@link #epoch()} with every write, and have the target reject
 * lower epochs ({@link Fence}).
 *
 * <p>Once it has ended, it stays ended. Acquiring the lease again gives a new ownership with a higher epoch.
 *
 * <pre>{@code
 * while (ownership.isHeld()) {
 *     ownership.runWithin(Duration.ofSeconds(1), () -> database.write(next(), ownership.epoch()));
 * }
 * }</pre>
 */
public final class Ownership {
    private final LeaseName lease;
    private final HolderId holder;
    private final Epoch epoch;
    private final TimeSource time;
    private final Runnable deadlineFound;
    private final Consumer<Epoch> refusalHeard;
    private final Runnable handOver;
    private volatile boolean resigned;
    private volatile Runnable interrupt = () -> {};

    private volatile Phase phase = Phase.OPEN;
    /** By {@link #time}, in nanoseconds; only ever moves forward. */
    private volatile long deadline;

    // Guarded by this.
    private int inFlight;
    private long busyUntil;
    private @Nullable Runnable whenIdle;

    private enum Phase {
        /** Actions may begin. */
        OPEN,
        /** The lease is being handed over. It is still held, but no new action may begin. */
        CLOSING,
        /** The ownership has ended. */
        ENDED
    }

    /**
     * Creates an ownership that has just been gained.
     *
     * @param deadline by the clock
     * @param time the elector's monotonic clock
     * @param deadlineFound told when a check finds the deadline passed
     * @param refusalHeard told of a higher epoch that a target has seen
     * @param handOver makes the elector release this ownership
     */
    Ownership(LeaseName lease, HolderId holder, Epoch epoch, long deadline, TimeSource time,
            Runnable deadlineFound, Consumer<Epoch> refusalHeard, Runnable handOver) {
        this.lease = lease;
        this.holder = holder;
        this.epoch = epoch;
        this.deadline = deadline;
        this.time = time;
        this.busyUntil = time.nanos();
        this.deadlineFound = deadlineFound;
        this.refusalHeard = refusalHeard;
        this.handOver = handOver;
    }

    /** Returns the lease that is owned. */
    public LeaseName lease() {
        return lease;
    }

    /** Returns the holder: its configured name, and the token of this claim. */
    public HolderId holder() {
        return holder;
    }

    /** Returns the fencing token: higher than that of every earlier holder. */
    public Epoch epoch() {
        return epoch;
    }

    /** Returns whether an action may begin at this instant. It may be false right afterwards. */
    public boolean isHeld() {
        return phase == Phase.OPEN && !remaining().isZero();
    }

    /**
     * Returns how long the lease may be relied upon from now, unless it is renewed meanwhile; zero once it has ended.
     * Positive also while it is being handed over, so that final writes are possible.
     */
    public Duration remaining() {
        long left = left();
        if (left <= 0 && phase != Phase.ENDED) {
            // "Loss is announced by the deadline timer or by the first check that finds it passed."
            deadlineFound.run();
            left = left();
        }
        return left <= 0 ? Duration.ZERO : Duration.ofNanos(left);
    }

    /**
     * Checks that an action of up to {@code bound} can finish before the ownership ends.
     *
     * @throws OwnershipLostException if the ownership has ended, is being handed over, or won't last for {@code bound}
     */
    public void require(Duration bound) {
        if (phase != Phase.OPEN || remaining().compareTo(bound) < 0 || remaining().isZero()) {
            throw refusal(bound);
        }
    }

    /**
     * Starts an asynchronous action. A planned hand-over waits until the permit is closed.
     *
     * @param bound the longest time until the action's effects have happened
     * @return to be closed when the action has ended
     * @throws OwnershipLostException if the ownership does not last that long; do not act then
     */
    public Permit begin(Duration bound) {
        require(bound);
        enter(bound);
        AtomicBoolean open = new AtomicBoolean(true);
        return () -> {
            if (open.getAndSet(false)) {
                exit();
            }
        };
    }

    /**
     * Runs an action, provided that the ownership will last at least for {@code bound}. A planned hand-over waits for
     * the action. If the action throws a {@link StaleEpochException}, the ownership is
     * {@linkplain #markFenced(StaleEpochException) marked as fenced}.
     *
     * @param bound the longest time that the action's effects may take to happen
     * @param action what to do
     * @return what the action returns
     * @throws OwnershipLostException if the ownership does not last that long; the action was not run
     * @throws E if the action throws it
     */
    public <T extends @Nullable Object, E extends Exception> T within(Duration bound, Action<T, E> action) throws E {
        try (Permit ignored = begin(bound)) {
            return action.run();
        } catch (StaleEpochException e) {
            markFenced(e);
            throw e;
        }
    }

    /**
     * Like {@link #within(Duration, Action)}, for an action without a result.
     *
     * @param bound the longest time that the action's effects may take to happen
     * @param action what to do
     * @throws OwnershipLostException if the ownership does not last that long; the action was not run
     * @throws E if the action throws it
     */
    public <E extends Exception> void runWithin(Duration bound, VoidAction<E> action) throws E {
        this.<@Nullable Void, E>within(bound, () -> {
            action.run();
            return null;
        });
    }

    /**
     * Gives the lease up without blocking, for example to enforce a task's time limit. A task that runs under this
     * ownership is interrupted. The lease is released when the task ends, or after {@link ElectorConfig#drain} if it
     * keeps running. A candidate remains a candidate. Does nothing if this ownership has ended.
     */
    public void resign() {
        resigned = true;
        handOver.run();
    }

    /**
     * Reports that a target rejected a write because it has seen a higher epoch. The ownership ends with
     * {@link Loss#SUPERSEDED}, the lease is released once running actions have finished, and the elector acts only
     * above that epoch from now on ({@link EpochRegression}).
     *
     * <p>This matters only after the store has lost data; otherwise the lease would have expired already.
     * {@link #within} and the bundled fences call it for you. It may be called from any thread, and more than once.
     *
     * @param seen the highest epoch that the target has seen; ignored unless it is above this ownership's
     */
    public void markFenced(Epoch seen) {
        if (seen.isAfter(epoch)) {
            refusalHeard.accept(seen);
        }
    }

    /**
     * Like {@link #markFenced(Epoch)}, with what a fence throws.
     *
     * @param refusal what was thrown; ignored if it is about another lease
     */
    public void markFenced(StaleEpochException refusal) {
        if (refusal.lease().equals(lease)) {
            markFenced(refusal.highest());
        }
    }

    /**
     * Returns the reading of the elector's time source at which the ownership is over, unless the lease is renewed
     * before.
     */
    public long deadline() {
        return deadline;
    }

    @Override
    public String toString() {
        return lease + " epoch " + epoch + " (" + holder + ", " + phase + ")";
    }

    boolean hasResigned() {
        return resigned;
    }

    /** Says how to interrupt the task that runs under this ownership. */
    void setInterrupt(Runnable how) {
        interrupt = how;
    }

    void interruptTask() {
        interrupt.run();
    }

    void prolong(long until) {
        deadline = until;
    }

    /**
     * Rejects new actions, while the lease is still held. Returns the time by which all running actions should have
     * finished.
     */
    synchronized long close() {
        if (phase == Phase.OPEN) {
            phase = Phase.CLOSING;
        }
        return busyUntil;
    }

    /** Marks the ownership as ended. */
    void end() {
        phase = Phase.ENDED;
    }

    /** Calls back once nothing is in flight: at once if nothing is. Only for an ownership that is closing or over. */
    void whenIdle(Runnable callback) {
        synchronized (this) {
            if (inFlight > 0) {
                whenIdle = callback;
                return;
            }
        }
        callback.run();
    }

    private long left() {
        return phase == Phase.ENDED ? 0 : deadline - time.nanos();
    }

    /** Checks the ownership and registers an action in one atomic step, so that a hand-over cannot miss the action. */
    private synchronized void enter(Duration bound) {
        long now = time.nanos();
        if (phase != Phase.OPEN || deadline - now < bound.toNanos()) {
            throw refusal(bound);
        }
        inFlight++;
        long end = now + bound.toNanos();
        if (end - busyUntil > 0) {
            busyUntil = end;
        }
    }

    private OwnershipLostException refusal(Duration bound) {
        return new OwnershipLostException(lease, epoch, bound, phase == Phase.OPEN ? remaining() : Duration.ZERO);
    }

    private void exit() {
        Runnable callback;
        synchronized (this) {
            inFlight--;
            if (inFlight > 0 || whenIdle == null) {
                return;
            }
            callback = whenIdle;
            whenIdle = null;
        }
        callback.run();
    }

    /** A running action, for which a planned hand-over waits. */
    @FunctionalInterface
    public interface Permit extends AutoCloseable {
        /** Marks the action as finished. Idempotent. */
        @Override
        void close();
    }

    /** An action that requires the ownership. */
    @FunctionalInterface
    public interface Action<T extends @Nullable Object, E extends Exception> {
        /** Runs the action. */
        T run() throws E;
    }

    /** An action that requires the ownership and has no result. */
    @FunctionalInterface
    public interface VoidAction<E extends Exception> {
        /** Runs the action. */
        void run() throws E;
    }
}
