package dev.highlander.sharding.simulator;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** The simulation's event queue and global virtual clock. */
final class EventQueue {
    private final PriorityQueue<Event> queue = new PriorityQueue<>(
            Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private long now;
    private long order;

    private record Event(long at, long order, Runnable action) {}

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

    /** Runs the next event if it is due by {@code end}, and returns whether there was one. */
    boolean next(long end) {
        Event event = queue.peek();
        if (event == null || event.at > end) {
            now = end;
            return false;
        }
        queue.remove();
        now = event.at;
        event.action.run();
        return true;
    }
}
