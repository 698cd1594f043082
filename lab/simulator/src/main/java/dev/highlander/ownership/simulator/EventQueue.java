package dev.highlander.ownership.simulator;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap of events, ordered by simulated time. Ties are broken randomly, so simultaneous events can run in any
 * order.
 */
final class EventQueue {
    private @Nullable Event[] heap = new @Nullable Event[256];
    private int size;

    /** An action scheduled on a machine, which may have crashed or be paused by the time it is due. */
    static final class Event {
        /** Null for a global event, such as an injected fault. */
        final @Nullable Machine machine;
        final int incarnation;
        final Runnable action;
        private long time;
        private int tieBreaker;
        private boolean cancelled;

        Event(@Nullable Machine machine, int incarnation, Runnable action) {
            this.machine = machine;
            this.incarnation = incarnation;
            this.action = action;
        }

        long time() {
            return time;
        }

        void cancel() {
            cancelled = true;
        }

        boolean isCancelled() {
            return cancelled;
        }

        private boolean before(Event other) {
            return time != other.time ? time < other.time : tieBreaker < other.tieBreaker;
        }
    }

    void add(Event event, long time, int tieBreaker) {
        event.time = time;
        event.tieBreaker = tieBreaker;
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size * 2);
        }
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            Event above = at(parent);
            if (!event.before(above)) {
                break;
            }
            heap[hole] = above;
            hole = parent;
        }
        heap[hole] = event;
    }

    /** Removes and returns the earliest event; null if none is due by {@code end}. */
    @Nullable
    Event next(long end) {
        if (size == 0 || at(0).time > end) {
            return null;
        }
        Event first = at(0);
        Event last = at(--size);
        heap[size] = null;
        if (size > 0) {
            sink(last);
        }
        return first;
    }

    private void sink(Event event) {
        int hole = 0;
        for (int child = 1; child < size; child = 2 * hole + 1) {
            if (child + 1 < size && at(child + 1).before(at(child))) {
                child++;
            }
            Event below = at(child);
            if (!below.before(event)) {
                break;
            }
            heap[hole] = below;
            hole = child;
        }
        heap[hole] = event;
    }

    private Event at(int index) {
        Event event = heap[index];
        if (event == null) {
            throw new IllegalStateException("no event at " + index + " of " + size);
        }
        return event;
    }
}
