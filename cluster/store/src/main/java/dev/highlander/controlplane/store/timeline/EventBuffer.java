package dev.highlander.controlplane.store.timeline;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Revision;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;

/**
 * A ring buffer of the retained events of one key range, so that its watchers never scan other ranges' events.
 *
 * <p>Each event has a sequence number. The timeline's lock allows one writer at a time. Readers are lock-free: they
 * read {@code end} first and {@code begin} last, and discard their result if {@code begin} has overtaken them.
 */
final class EventBuffer {
    private static final int SMALLEST = 8;

    /** No sequence number. */
    static final long NONE = -1;

    /** The most readers that the publisher wakes on its own thread. Each costs about a microsecond. */
    private static final int MAX_INLINE_WAKEUPS = 16;

    private final Set<WatchCursor> cursors = ConcurrentHashMap.newKeySet();

    /** Whether a thread is about to begin waking readers. */
    private final AtomicBoolean waking = new AtomicBoolean();

    /** The events from {@link #begin} to {@link #end}, each at its sequence number modulo the length, a power of two. */
    private volatile AtomicReferenceArray<Event> slots = new AtomicReferenceArray<>(SMALLEST);

    private volatile long begin;
    private volatile long end;

    /** Appends an event. Only the timeline's writer may call this. */
    void append(Event event) {
        if (end - begin == slots.length()) {
            resize(slots.length() * 2);
        }
        long sequence = end;
        slots.setRelease(slot(slots, sequence), event);
        end = sequence + 1;
    }

    /** Removes the oldest event. Only the timeline's writer may call this. */
    void forgetOldest() {
        long sequence = begin;
        // Advance `begin` first, so that a reader that finds the slot empty also sees that it was compacted.
        begin = sequence + 1;
        slots.set(slot(slots, sequence), null);
        int length = slots.length();
        if (length > SMALLEST && end - begin < length / 4) {
            resize(length / 2);
        }
    }

    boolean isUnused() {
        return begin == end && cursors.isEmpty();
    }

    void register(WatchCursor cursor) {
        cursors.add(cursor);
    }

    boolean unregister(WatchCursor cursor) {
        return cursors.remove(cursor);
    }

    boolean isFollowed() {
        return !cursors.isEmpty();
    }

    /** Ends every watch of this range. */
    void endAll() {
        cursors.forEach(WatchCursor::end);
    }

    /** Expires and unregisters every watch of this range. */
    void expireAll() {
        cursors.forEach(WatchCursor::expire);
        cursors.clear();
    }

    /** Wakes the range's watchers. Large numbers are woken on a separate thread, so that writers do not wait. */
    void wake() {
        if (cursors.size() <= MAX_INLINE_WAKEUPS) {
            cursors.forEach(WatchCursor::wake);
        } else if (waking.compareAndSet(false, true)) {
            Thread.ofVirtual().name("store-wake").start(() -> {
                // Clear the flag first: any event that found it set is then visible to the readers woken below.
                waking.set(false);
                cursors.forEach(WatchCursor::wake);
            });
        }
    }

    /** The sequence number of the first retained event after a revision. Requires the timeline's lock. */
    long firstAfter(Revision revision) {
        long low = begin;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            Event event = slots.get(slot(slots, middle));
            if (event.revision().isAfter(revision)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /**
     * Collects the matching events from a sequence number up to revision {@code newest}. Thread-safe.
     *
     * @return the next sequence number to read, or {@link #NONE} if events were compacted; the collected events are
     *     then invalid
     */
    long read(long from, Revision newest, int limit, Predicate<Event> interest, List<Event> into) {
        long to = end;
        AtomicReferenceArray<Event> ring = slots;
        long sequence = from;
        while (sequence < to && into.size() < limit) {
            Event event = ring.get(slot(ring, sequence));
            if (event == null) {
                return NONE;
            }
            if (event.revision().isAfter(newest)) {
                break;
            }
            if (interest.test(event)) {
                into.add(event);
            }
            sequence++;
        }
        return begin <= from ? sequence : NONE;
    }

    /**
     * Checks whether all events from a sequence number on can be skipped. Thread-safe.
     *
     * @return the number after the last event, or {@link #NONE} if an event matches or has been compacted
     */
    long skip(long from, Predicate<Event> interest) {
        long to = end;
        AtomicReferenceArray<Event> ring = slots;
        for (long sequence = from; sequence < to; sequence++) {
            Event event = ring.get(slot(ring, sequence));
            if (event == null || interest.test(event)) {
                return NONE;
            }
        }
        return to;
    }

    private void resize(int length) {
        AtomicReferenceArray<Event> copy = new AtomicReferenceArray<>(length);
        for (long sequence = begin; sequence < end; sequence++) {
            copy.setPlain(slot(copy, sequence), slots.get(slot(slots, sequence)));
        }
        slots = copy;
    }

    private static int slot(AtomicReferenceArray<Event> ring, long sequence) {
        return (int) sequence & (ring.length() - 1);
    }
}
