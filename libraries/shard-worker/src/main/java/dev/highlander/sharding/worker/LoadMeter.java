package dev.highlander.sharding.worker;

import java.util.function.LongSupplier;

/** Measures how much of a worker's capacity is in use: the mean number of keys in work since it was last asked, as a part of those possible. Thread-safe. */
public final class LoadMeter {
    private final int capacity;
    private final LongSupplier clock;
    /** All below is guarded by this. */
    private int inWork;
    private double area;
    private long since;
    private long begin;

    /**
     * A meter that has seen nothing.
     *
     * @param capacity keys that can be in work at once
     * @param clock a monotonic clock, in nanoseconds
     */
    public LoadMeter(int capacity, LongSupplier clock) {
        this.capacity = capacity;
        this.clock = clock;
        this.since = clock.getAsLong();
        this.begin = since;
    }

    /** One more is in work, or one less. */
    public synchronized void add(int change) {
        advance();
        inWork += change;
    }

    /** The load since the last call, 0 to 1. */
    public synchronized double read() {
        advance();
        double load = since == begin ? (double) inWork / capacity : area / (since - begin) / capacity;
        begin = since;
        area = 0;
        return Math.clamp(load, 0, 1);
    }

    private void advance() {
        long now = clock.getAsLong();
        area += (double) inWork * (now - since);
        since = now;
    }
}
