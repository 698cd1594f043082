package dev.highlander.sharding.worker;

import dev.highlander.ownership.Epoch;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.sharding.ring.SlotSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * A worker's slot ownership and lease: decides which keys it may process, and until when. Implements rules 2 and 3 of
 * {@code docs/internals/shard-protocol.md}.
 *
 * <p>A worker may process a key while the latest spec that it has seen names it as holder and contains the key's slot,
 * and the lease from its last acknowledged heartbeat has not expired. The lease is measured on the local monotonic
 * clock from before the heartbeat was sent, and is slightly shorter than advertised. It therefore expires here before
 * the manager can consider it expired.
 *
 * <p>Does no I/O and starts no thread. Thread-safe; {@link #enter} never blocks.
 */
public final class Tenure {
    /** The tolerated clock drift, as a fraction of the lease. */
    private static final double DRIFT = 0.01;
    /** A safety margin for the time between checking the clock and acting. */
    private static final Duration MARGIN = Duration.ofMillis(100);

    private final LongSupplier clock;
    private final Runnable letGo;
    private final Set<Permit> inWork = ConcurrentHashMap.newKeySet();
    /** Lets a test act between the first check of {@link #enter} and the registration of its permit. */
    Runnable beforeRegistration = () -> {};

    private volatile String token;
    private volatile boolean admitting = true;
    private volatile Grant grant = Grant.NONE;
    /** Guarded by this for writing. */
    private volatile Lease lease = new Lease(false, 0);

    /** The assignment in the latest spec. */
    private record Grant(long epoch, boolean mine, SlotSet slots, Since since, List<Leaving> leaving) {
        static final Grant NONE = new Grant(0, false, SlotSet.NONE, Since.NEVER, List.of());

        Grant next(ShardInstanceSpec spec, boolean stillMine) {
            SlotSet now = stillMine ? SlotSet.of(spec.hashRanges()) : SlotSet.NONE;
            return new Grant(spec.epoch(), stillMine, now, since.with(now.minus(slots), spec.epoch()), spec.leaving());
        }
    }

    /** The epoch at which each slot was last gained. Immutable. */
    private static final class Since {
        static final Since NEVER = new Since(new long[SlotSet.SLOTS]);

        private final long[] epochs;

        private Since(long[] epochs) {
            this.epochs = epochs;
        }

        Since with(SlotSet gained, long epoch) {
            if (gained.isEmpty()) {
                return this;
            }
            long[] next = epochs.clone();
            gained.forEach(slot -> next[slot] = epoch);
            return new Since(next);
        }

        long of(int slot) {
            return epochs[slot];
        }
    }

    /** The lease's monotonic deadline, which is valid only once it has begun. */
    private record Lease(boolean begun, long deadline) {}

    /**
     * Creates a tenure without slots.
     *
     * @param token this process's holder identity
     * @param clock a monotonic clock, in nanoseconds
     * @param letGo called when a task ends while slots are waiting to be released; must not block
     */
    public Tenure(String token, LongSupplier clock, Runnable letGo) {
        this.token = token;
        this.clock = clock;
        this.letGo = letGo;
    }

    /** Returns this process's holder identity. */
    public String token() {
        return token;
    }

    /**
     * Tries to acquire a permit to work on a key.
     *
     * @param slot the key's slot
     * @return a permit to close after the work, or empty if this process does not currently own the slot
     */
    public Optional<Permit> enter(int slot) {
        while (admits(slot)) {
            Grant seen = grant;
            if (!seen.mine || !seen.slots.contains(slot)) {
                continue; // The assignment has just changed.
            }
            // Register the permit, then check ownership. A release does the reverse, so one of the two always sees the
            // other.
            Permit permit = new Permit(slot, new Epoch(seen.since.of(slot)), this::leave);
            beforeRegistration.run();
            inWork.add(permit);
            if (grant.epoch == seen.epoch && admits(slot)) {
                return Optional.of(permit);
            }
            permit.close();
        }
        return Optional.empty();
    }

    /** Returns whether a task of a slot may start at this moment. */
    boolean admits(int slot) {
        return admitting && owns(slot);
    }

    /** No task starts from now on. Those in flight continue under the lease. */
    void stopAdmitting() {
        admitting = false;
    }

    private void leave(Permit permit) {
        inWork.remove(permit);
        if (!admitting || !grant.mine || !grant.leaving.isEmpty()) {
            letGo.run();
        }
    }

    /** Returns whether the process may work on keys of a slot at this moment. */
    public boolean owns(int slot) {
        Grant now = grant;
        return now.mine && now.slots.contains(slot) && remaining().isPositive();
    }

    /** Returns the assigned slots, without checking the lease. */
    public SlotSet owned() {
        Grant now = grant;
        return now.mine ? now.slots : SlotSet.NONE;
    }

    /** Returns the slots that it owns, and those that are leaving it. */
    SlotSet ownedOrLeaving() {
        Grant now = grant;
        return now.mine
                ? now.leaving.stream().map(one -> SlotSet.of(one.hashRanges())).reduce(now.slots, SlotSet::plus)
                : SlotSet.NONE;
    }

    /** Returns the slots with a task in flight. */
    SlotSet busy() {
        return SlotSet.of(inWork.stream().mapToInt(Permit::slot));
    }

    /** Returns the remaining lease time; zero or negative if there is no valid lease. */
    public Duration remaining() {
        Lease now = lease;
        return now.begun ? Duration.ofNanos(now.deadline - clock.getAsLong()) : Duration.ZERO;
    }

    /** Returns the number of open permits. */
    public int inWork() {
        return inWork.size();
    }

    /** Applies a shard spec, unless its epoch is older than the known one. */
    public synchronized void see(ShardInstanceSpec spec) {
        if (spec.epoch() >= grant.epoch) {
            grant = grant.next(spec, !token.isEmpty() && spec.holder().equals(token));
        }
    }

    /** Returns whether this process has lost the shard. That is final for its current token. */
    public synchronized boolean isOver() {
        return lease.begun && !grant.mine;
    }

    /**
     * Prepares a lease renewal; call it before sending the heartbeat. A shorter lease takes effect at once, because the
     * write may succeed even if no response arrives.
     *
     * @return the clock reading at which the lease starts, for {@link #promised}
     */
    public synchronized long promise(Duration length) {
        long sent = clock.getAsLong();
        long deadline = sent + usable(length);
        if (lease.begun && deadline - lease.deadline < 0) {
            lease = new Lease(true, deadline);
        }
        return sent;
    }

    /**
     * Completes a lease renewal: the heartbeat was accepted on a version of the shard that names this process as
     * holder.
     */
    public synchronized void promised(long sent, Duration length) {
        lease = new Lease(true, sent + usable(length));
    }

    private static long usable(Duration length) {
        return (long) (length.toNanos() * (1 - DRIFT)) - MARGIN.toNanos();
    }

    /** Returns the highest epoch up to which no revoked slot has a task in flight. */
    public long conformsTo() {
        Grant now = grant;
        return now.leaving.stream().sorted(Comparator.comparingLong(Leaving::epoch))
                .filter(one -> isInWork(SlotSet.of(one.hashRanges())))
                .findFirst().map(one -> one.epoch() - 1).orElse(now.epoch);
    }

    private boolean isInWork(SlotSet slots) {
        return inWork.stream().anyMatch(permit -> slots.contains(permit.slot()));
    }

    /** Interrupts all tasks if the lease has expired. Call it at the lease's deadline. */
    public void expire() {
        if (!remaining().isPositive()) {
            interrupt();
        }
    }

    /** Gives up the shard, regardless of its spec: no task may start, and those in flight are interrupted. */
    public synchronized void lose() {
        grant = new Grant(grant.epoch, false, SlotSet.NONE, Since.NEVER, List.of());
        lease = new Lease(true, clock.getAsLong());
        interrupt();
    }

    /**
     * Resets the tenure, with a new token and no slots.
     *
     * @throws IllegalStateException if tasks are in flight, because they would be attributed to the new token
     */
    public synchronized void restart(String newToken) {
        if (!inWork.isEmpty()) {
            throw new IllegalStateException(inWork.size() + " tasks are still in flight");
        }
        token = newToken;
        lease = new Lease(false, 0);
        grant = Grant.NONE;
    }

    private void interrupt() {
        inWork.forEach(Permit::interrupt);
    }
}
