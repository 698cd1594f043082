package dev.highlander.bench.shards;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Tenure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Polls a config's workers, and records how long each slot is without an owner. */
final class Gaps implements AutoCloseable {
    private static final long INTERVAL_NANOS = 100_000;

    private final List<Tenure> tenures;
    private final TimeSource time;
    private final Thread thread;
    private final long[] since = new long[SlotSet.SLOTS];
    /** Guarded by itself. */
    private final List<Long> found = new ArrayList<>();
    private volatile boolean ended;

    private Gaps(List<Tenure> tenures, TimeSource time) {
        this.tenures = tenures;
        this.time = time;
        this.thread = Thread.ofPlatform().name("bench-gaps").daemon().unstarted(this::run);
    }

    static Gaps watch(List<Tenure> tenures, TimeSource time) {
        Gaps gaps = new Gaps(tenures, time);
        gaps.thread.start();
        return gaps;
    }

    private void run() {
        SlotSet before = SlotSet.NONE;
        while (!ended) {
            SlotSet owned = tenures.stream().map(Tenure::owned).reduce(SlotSet.NONE, SlotSet::plus);
            SlotSet missing = SlotSet.ALL.minus(owned);
            long now = time.nanos();
            if (!missing.equals(before)) {
                missing.minus(before).forEach(slot -> since[slot] = now);
                synchronized (found) {
                    before.minus(missing).forEach(slot -> found.add(now - since[slot]));
                }
                before = missing;
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
    }

    /** The duration of each completed gap, in nanoseconds. */
    List<Long> found() {
        synchronized (found) {
            return List.copyOf(found);
        }
    }

    @Override
    public void close() {
        ended = true;
    }
}
