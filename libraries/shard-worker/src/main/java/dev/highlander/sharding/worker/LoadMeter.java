package dev.highlander.sharding.worker;

import java.util.function.LongSupplier;

/**
 * Measures a worker's utilization: the time-weighted mean number of tasks in flight since the last reading, divided by
 * the capacity. Thread-safe.
 */
public final class LoadMeter {
    private final int capacity;
    private final LongSupplier clock;
    /** The fields below are guarded by this. */
    private int inWork;
    private double area;
    private long since;
    private long begin;

    /**
     * Creates a meter.
     *
     * @param capacity the maximum number of concurrent tasks
     * @param clock a monotonic clock, in nanoseconds
     */
    public LoadMeter(int capacity, LongSupplier clock) {
        this.capacity = capacity;
        this.clock = clock;
        this.since = clock.getAsLong();
        this.begin = since;
    }

    /** Adjusts the number of tasks in flight: 1 when a task starts, -1 when it ends. */
    public synchronized void add(int change) {
        advance();
        inWork += change;
    }

    /** Returns the load since the last call, 0 to 1. */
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
