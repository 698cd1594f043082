package dev.highlander.controlplane.store.timeline;

import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link Watch} as a position in a {@link EventBuffer}, with no buffer of its own. */
final class WatchCursor implements Watch {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final Timeline timeline;
    private final Range range;
    private final EventBuffer topic;
    private final Predicate<Event> interest;
    private final WatchTimer timer = new WatchTimer(this::unpark);

    /**
     * The sequence number of the next event. The reader advances it. While the reader is parked, the publisher advances
     * it past events that do not match the filter.
     */
    private final AtomicLong next;

    /** Volatile because a bookmark may be written by another thread than the reader's. */
    private volatile Revision position;

    /** The thread that waits in {@link #poll}, if one does. */
    private volatile @Nullable Thread waiting;

    private volatile boolean closed;

    /** Whether the timeline was reset, so that this watch has missed events. */
    private volatile boolean lost;

    WatchCursor(Timeline timeline, Range range, EventBuffer topic, Predicate<Event> interest, long next,
            Revision position) {
        this.timeline = timeline;
        this.range = range;
        this.topic = topic;
        this.interest = interest;
        this.next = new AtomicLong(next);
        this.position = position;
    }

    Range range() {
        return range;
    }

    EventBuffer topic() {
        return topic;
    }

    @Override
    public List<Event> poll(Duration timeout, int limit) throws InterruptedException {
        if (limit < 1) {
            throw new IllegalArgumentException("limit " + limit + " is less than 1");
        }
        List<Event> found = take(limit);
        if (!found.isEmpty() || closed || timeout.isZero() || timeout.isNegative()) {
            return found;
        }
        long deadline = System.nanoTime() + (timeout.compareTo(LONGEST) < 0 ? timeout : LONGEST).toNanos();
        waiting = Thread.currentThread();
        try {
            while (true) {
                // Check again after setting `waiting`, to avoid a lost wake-up.
                found = take(limit);
                if (!found.isEmpty() || closed || deadline - System.nanoTime() <= 0) {
                    return found;
                }
                // Setting the timer takes a lock, which may consume the unpark permit. So check again before parking.
                if (timer.isSetBy(deadline)) {
                    LockSupport.park(this);
                } else {
                    timer.set(deadline);
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException("interrupted while waiting for changes");
                }
            }
        } finally {
            waiting = null;
        }
    }

    private List<Event> take(int limit) {
        if (closed) {
            return List.of();
        }
        // Read the root before the topic. Events are added to their topic before their root is published, so the topic
        // has all events up to this revision. Later events are held back until a view includes them.
        Revision newest = timeline.newest().revision();
        List<Event> found = new ArrayList<>();
        long from = next.get();
        long to = topic.read(from, newest, limit, interest, found);
        while (to == EventBuffer.NONE && next.get() != from) {
            // The compacted events were ones that the publisher had already skipped for this watch.
            found.clear();
            from = next.get();
            to = topic.read(from, newest, limit, interest, found);
        }
        // A reset sets `lost` before it publishes the new root, so the position never skips a gap.
        if (lost || to == EventBuffer.NONE) {
            throw new CompactedException(position, timeline.oldest());
        }
        next.accumulateAndGet(to, Math::max);
        advance(found.size() < limit ? newest : found.getLast().revision());
        return Collections.unmodifiableList(found);
    }

    private void advance(Revision to) {
        if (to.isAfter(position)) {
            position = to;
        }
    }

    /** Wakes a waiting reader if a matching event has arrived. */
    void wake() {
        if (waiting != null && !skipUnmatched()) {
            unpark();
        }
    }

    /**
     * Skips all pending events if none matches, so that compacting them does not expire the watch. Returns whether it
     * did.
     */
    private boolean skipUnmatched() {
        long from = next.get();
        long to = topic.skip(from, interest);
        if (to == EventBuffer.NONE) {
            return false;
        }
        next.compareAndSet(from, to);
        return true;
    }

    private void unpark() {
        Thread thread = waiting;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /** Expires the watch: the next poll throws {@link CompactedException}. */
    void expire() {
        lost = true;
        unpark();
    }

    @Override
    public Revision position() {
        return position;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        if (!closed) {
            end();
            timeline.forget(this);
        }
    }

    /** Closes the watch without unregistering it from the timeline. */
    void end() {
        closed = true;
        timer.turnOff();
        unpark();
    }
}
