package dev.highlander.sharding.simulator;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** The simulation's event queue and global virtual clock. */
final class EventQueue {
    private final PriorityQueue<Event> queue = new PriorityQueue<>(
            Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final Runnable afterEach;
    private boolean blocked;
    private long now;
    private long order;

    private record Event(long at, long order, Runnable action) {}

    EventQueue(Runnable afterEach) {
        this.afterEach = afterEach;
    }

    /** The global time in nanoseconds since the start. Simulated processes cannot read it. */
    long now() {
        return now;
    }

    void after(Duration delay, Runnable action) {
        at(now + Math.max(0, delay.toNanos()), action);
    }

    void at(long time, Runnable action) {
        queue.add(new Event(Math.max(now, time), order++, action));
    }

    /** Runs the events that are due by {@code end}. An event that {@linkplain #block blocks} may take the clock beyond it. */
    void runUntil(long end) {
        while (!queue.isEmpty() && queue.element().at <= end) {
            Event event = queue.remove();
            now = event.at;
            event.action.run();
            afterEach.run();
        }
        now = Math.max(now, end);
    }

    /** Blocks the present event while the others go on. They run on its stack, so only one may block at a time. */
    void block(long until) {
        blocked = true;
        runUntil(until);
        blocked = false;
    }

    boolean mayBlock() {
        return !blocked;
    }
}
