package dev.highlander.sharding.simulator;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** What happens when, in true time. */
final class Events {
    private final PriorityQueue<Event> queue = new PriorityQueue<>(
            Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private long now;
    private long order;

    private record Event(long at, long order, Runnable action) {}

    /** True time in nanoseconds since the beginning, which no process can read. */
    long now() {
        return now;
    }

    void after(Duration delay, Runnable action) {
        at(now + Math.max(0, delay.toNanos()), action);
    }

    void at(long time, Runnable action) {
        queue.add(new Event(Math.max(now, time), order++, action));
    }

    /** Lets the next thing happen, if it does before {@code end}; returns whether it did. */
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
