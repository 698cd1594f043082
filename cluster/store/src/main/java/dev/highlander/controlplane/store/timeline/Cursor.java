package dev.highlander.controlplane.store.timeline;

import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A watch: a place in a topic, and nothing more. */
final class Cursor implements Watch {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final Timeline timeline;
    private final Range range;
    private final Topic topic;
    private final Predicate<Event> interest;
    private final Alarm alarm = new Alarm(this::rouse);

    /**
     * The sequence number of the next event to look at. The reader moves it on, and so does, while the reader sleeps, the publisher:
     * over what is of no interest.
     */
    private final AtomicLong next;

    /** Volatile because a bookmark may be written by another thread than the reader's. */
    private volatile Revision position;

    /** The thread that waits in {@link #poll}, if one does. */
    private volatile @Nullable Thread waiting;

    private volatile boolean closed;

    /** Whether there were changes that nobody here knows. */
    private volatile boolean lost;

    Cursor(Timeline timeline, Range range, Topic topic, Predicate<Event> interest, long next, Revision position) {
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

    Topic topic() {
        return topic;
    }

    @Override
    public List<Event> poll(Duration patience, int limit) throws InterruptedException {
        if (limit < 1) {
            throw new IllegalArgumentException("limit " + limit + " is less than 1");
        }
        List<Event> found = take(limit);
        if (!found.isEmpty() || closed || patience.isZero() || patience.isNegative()) {
            return found;
        }
        long deadline = System.nanoTime() + (patience.compareTo(LONGEST) < 0 ? patience : LONGEST).toNanos();
        waiting = Thread.currentThread();
        try {
            while (true) {
                // Looked at again after it has been said that this thread waits: who comes later sees it and wakes it.
                found = take(limit);
                if (!found.isEmpty() || closed || deadline - System.nanoTime() <= 0) {
                    return found;
                }
                // Setting a timer takes a lock, and to wait for that may use up a wake-up: so one more look first.
                if (alarm.isSetBy(deadline)) {
                    LockSupport.park(this);
                } else {
                    alarm.set(deadline);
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
        // The root is read before the topic. An event is in its topic before the root that shows it is published, so all
        // events up to this revision are found there; a later one that is there already must wait until a view shows it.
        Revision newest = timeline.newest().revision();
        List<Event> found = new ArrayList<>();
        long from = next.get();
        long to = topic.read(from, newest, limit, interest, found);
        while (to == Topic.NONE && next.get() != from) {
            // It was forgotten after the publisher had found that it does not matter here.
            found.clear();
            from = next.get();
            to = topic.read(from, newest, limit, interest, found);
        }
        // The newest root moves on over what is lost only when this has been said.
        if (lost || to == Topic.NONE) {
            throw new CompactedException(position, timeline.oldest());
        }
        next.accumulateAndGet(to, Math::max);
        advance(found.size() < limit ? newest : found.getLast().revision());
        return found;
    }

    private void advance(Revision to) {
        if (to.isAfter(position)) {
            position = to;
        }
    }

    /** Wakes the reader if it waits and something of interest has come. */
    void wake() {
        if (waiting != null && !passes()) {
            rouse();
        }
    }

    /** Goes on over events that are of no interest, so that they may be forgotten while the reader sleeps. */
    private boolean passes() {
        long from = next.get();
        long to = topic.skip(from, interest);
        if (to == Topic.NONE) {
            return false;
        }
        next.compareAndSet(from, to);
        return true;
    }

    private void rouse() {
        Thread thread = waiting;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /** Says that changes are missing, which the reader is told by its next look. */
    void lose() {
        lost = true;
        rouse();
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

    /** Ends the watch without telling the timeline, which does so by itself. */
    void end() {
        closed = true;
        alarm.turnOff();
        rouse();
    }
}
