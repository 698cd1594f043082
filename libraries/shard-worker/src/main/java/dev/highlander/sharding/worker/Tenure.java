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
 * What one process may work on, and until when: the worker's side of the protocol of {@code docs/internals/shard-protocol.md}, rules 2 and 3.
 *
 * <p>It may work on a key while the newest spec that it has seen names it as holder and has the key's slot, and the lease that its last answered report
 * began has not ended. The lease is counted from before the report left, by this process's own monotonic clock, and is a little shorter than what was
 * promised: so it ends before anybody who watches for reports can find that it has ended.
 *
 * <p>Knows no network and starts no thread; time is the given clock's. Thread-safe; {@link #enter} never waits.
 */
public final class Tenure {
    /** By how much the speeds of two clocks may differ, as a part of the lease. */
    private static final double DRIFT = 0.01;
    /** For the way from the clock to the effect. */
    private static final Duration MARGIN = Duration.ofMillis(100);

    private final LongSupplier clock;
    private final Runnable letGo;
    private final Set<Permit> inWork = ConcurrentHashMap.newKeySet();
    private volatile String token;
    private volatile boolean admitting = true;
    private volatile Grant grant = Grant.NONE;
    /** Guarded by this for writing. */
    private volatile Lease lease = new Lease(false, 0);

    /** What the newest spec says. */
    private record Grant(long epoch, boolean mine, SlotSet slots, Since since, List<Leaving> leaving) {
        static final Grant NONE = new Grant(0, false, SlotSet.NONE, Since.NEVER, List.of());

        Grant next(ShardInstanceSpec spec, boolean stillMine) {
            SlotSet now = stillMine ? SlotSet.of(spec.hashRanges()) : SlotSet.NONE;
            return new Grant(spec.epoch(), stillMine, now, since.with(now.minus(slots), spec.epoch()), spec.leaving());
        }
    }

    /** For each slot the epoch with which it last came. Immutable. */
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

    /** Until when; nothing if it has not begun. */
    private record Lease(boolean begun, long deadline) {}

    /**
     * The tenure of a process that owns nothing yet.
     *
     * @param token the process's own name
     * @param clock a monotonic clock, in nanoseconds
     * @param letGo told when work on something that is to leave has ended; must not block
     */
    public Tenure(String token, LongSupplier clock, Runnable letGo) {
        this.token = token;
        this.clock = clock;
        this.letGo = letGo;
    }

    /** The process's own name. */
    public String token() {
        return token;
    }

    /**
     * Asks for leave to work on a key.
     *
     * @param slot where the key belongs
     * @return leave, to be closed when the work is done; nothing if the key is not this process's, or not any more
     */
    public Optional<Permit> enter(int slot) {
        while (admits(slot)) {
            Grant seen = grant;
            if (!seen.mine || !seen.slots.contains(slot)) {
                continue; // It has changed this moment.
            }
            // First seen to be at work, then asked whether it may: who takes the slot away does it the other way round.
            Permit permit = new Permit(slot, new Epoch(seen.since.of(slot)), this::leave);
            inWork.add(permit);
            if (grant.epoch == seen.epoch && admits(slot)) {
                return Optional.of(permit);
            }
            permit.close();
        }
        return Optional.empty();
    }

    /** Whether a task of a slot may start at this moment. */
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

    /** Whether the process may work on keys of a slot at this moment. */
    public boolean owns(int slot) {
        Grant now = grant;
        return now.mine && now.slots.contains(slot) && remaining().isPositive();
    }

    /** What it owns, as long as its lease stands. */
    public SlotSet owned() {
        Grant now = grant;
        return now.mine ? now.slots : SlotSet.NONE;
    }

    /** The slots that it owns, and those that are leaving it. */
    SlotSet ownedOrLeaving() {
        Grant now = grant;
        return now.mine
                ? now.leaving.stream().map(one -> SlotSet.of(one.hashRanges())).reduce(now.slots, SlotSet::plus)
                : SlotSet.NONE;
    }

    /** The slots with a task in flight. */
    SlotSet busy() {
        return SlotSet.of(inWork.stream().mapToInt(Permit::slot));
    }

    /** How long the lease stands; not positive if it does not. */
    public Duration remaining() {
        Lease now = lease;
        return now.begun ? Duration.ofNanos(now.deadline - clock.getAsLong()) : Duration.ZERO;
    }

    /** How many keys are in work. */
    public int inWork() {
        return inWork.size();
    }

    /** Takes note of a version of the shard's spec; older ones than it knows are ignored. */
    public synchronized void see(ShardInstanceSpec spec) {
        if (spec.epoch() >= grant.epoch) {
            grant = grant.next(spec, !token.isEmpty() && spec.holder().equals(token));
        }
    }

    /** Whether this process was the holder, and is no more: it will never be again. */
    public synchronized boolean isOver() {
        return lease.begun && !grant.mine;
    }

    /**
     * Is about to promise a lease. If it is shorter than the one that stands, that ends with it: the promise may be heard even if no answer comes.
     *
     * @return the reading of the clock from which the lease counts, for {@link #promised}
     */
    public synchronized long promise(Duration length) {
        long sent = clock.getAsLong();
        long deadline = sent + usable(length);
        if (lease.begun && deadline - lease.deadline < 0) {
            lease = new Lease(true, deadline);
        }
        return sent;
    }

    /** The promise was accepted, on a version of the shard that named this process as holder. */
    public synchronized void promised(long sent, Duration length) {
        lease = new Lease(true, sent + usable(length));
    }

    private static long usable(Duration length) {
        return (long) (length.toNanos() * (1 - DRIFT)) - MARGIN.toNanos();
    }

    /**
     * The highest epoch of which it can be said that the process works on nothing that a spec up to then took away.
     */
    public long conformsTo() {
        Grant now = grant;
        return now.leaving.stream().sorted(Comparator.comparingLong(Leaving::epoch))
                .filter(one -> isInWork(SlotSet.of(one.hashRanges())))
                .findFirst().map(one -> one.epoch() - 1).orElse(now.epoch);
    }

    private boolean isInWork(SlotSet slots) {
        return inWork.stream().anyMatch(permit -> slots.contains(permit.slot()));
    }

    /** Interrupts all work if the lease has ended; to be called when it would. */
    public void expire() {
        if (!remaining().isPositive()) {
            interrupt();
        }
    }

    /** The shard is this process's no more, whatever it has seen: nothing may begin, and what is in work is interrupted. */
    public synchronized void lose() {
        grant = new Grant(grant.epoch, false, SlotSet.NONE, Since.NEVER, List.of());
        lease = new Lease(true, clock.getAsLong());
        interrupt();
    }

    /**
     * Begins anew, under another name, for a shard of which nothing is known.
     *
     * @throws IllegalStateException something is in work still: it would be mistaken for work of the new tenure
     */
    public synchronized void restart(String newToken) {
        if (!inWork.isEmpty()) {
            throw new IllegalStateException(inWork.size() + " keys are in work still");
        }
        token = newToken;
        lease = new Lease(false, 0);
        grant = Grant.NONE;
    }

    private void interrupt() {
        inWork.forEach(Permit::interrupt);
    }
}
