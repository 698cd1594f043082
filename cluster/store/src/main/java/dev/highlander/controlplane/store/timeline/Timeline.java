package dev.highlander.controlplane.store.timeline;

import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * The store's current state, recent history and open watches, comparable to Kubernetes' watch cache.
 *
 * <p>One thread at a time publishes. Reading the current state and polling a watch are lock-free. Opening or closing a
 * watch, reading an old view and compacting share a lock with the publisher, which holds it briefly.
 */
public final class Timeline {
    /** How many events at most separate two kept roots when batches are small. */
    private static final int SPAN = 128;

    private final StoreOptions options;
    private final int spanLength;
    private final ReentrantLock lock = new ReentrantLock();

    // The history, by each span's base revision. This and the next two fields are guarded by lock.
    private final TreeMap<Long, HistorySpan> spans = new TreeMap<>();
    private final Map<Range, EventBuffer> topics = new HashMap<>();
    private boolean closed;

    /** Topics whose watchers have not been woken for their newest events. Used only by the publisher. */
    private final Set<EventBuffer> unnotified = new LinkedHashSet<>();

    // Written under lock, read without it.
    private volatile Root newest;
    private volatile Revision oldest;
    private final AtomicLong keptBytes = new AtomicLong();
    private final AtomicInteger watches = new AtomicInteger();

    /** Begins at a root, which is both the newest and the oldest. */
    public Timeline(Root base, StoreOptions options) {
        this.options = options;
        this.spanLength = Math.clamp(options.keepEvents() / 8, 1, SPAN);
        this.newest = base;
        this.oldest = base.revision();
        spans.put(base.revision().value(), new HistorySpan(base, options.clock().getAsLong()));
    }

    /** The newest root. */
    public Root newest() {
        return newest;
    }

    /** The oldest revision that can still be viewed or watched from. */
    public Revision oldest() {
        return oldest;
    }

    /** The number of events in the history. */
    public long keptEvents() {
        return Math.max(0, newest.revision().value() - oldest.value());
    }

    /** The approximate memory that the history retains, in bytes. */
    public long keptBytes() {
        return keptBytes.get();
    }

    /** How many watches are open. */
    public int watches() {
        return watches.get();
    }

    /** The number of ranges with retained events or watches; for tests. */
    int topics() {
        lock.lock();
        try {
            return topics.size();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes durable events visible and wakes their watchers.
     *
     * @param events the events that follow the newest root, in order and without gaps
     * @param root the state after the events
     */
    public void publish(List<Event> events, Root root) {
        show(events, root);
        wakeFollowers();
    }

    /**
     * Makes durable events visible without waking watchers. The publisher must call {@link #wakeFollowers} soon.
     *
     * @param events the events that follow the newest root, in order and without gaps
     * @param root the state after the events
     */
    public void show(List<Event> events, Root root) {
        lock.lock();
        try {
            long expected = newest.revision().value() + events.size();
            if (root.revision().value() != expected) {
                throw new IllegalArgumentException(
                        events.size() + " events after revision " + newest.revision() + " cannot lead to "
                                + root.revision());
            }
            long now = options.clock().getAsLong();
            HistorySpan span = spans.lastEntry().getValue();
            long before = span.bytes();
            for (Event event : events) {
                span.add(event, now);
                for (Range range : ranges(event)) {
                    EventBuffer topic = topics.computeIfAbsent(range, _ -> new EventBuffer());
                    topic.append(event);
                    if (topic.isFollowed()) {
                        unnotified.add(topic);
                    }
                }
            }
            keptBytes.addAndGet(span.bytes() - before);
            newest = root;
            if (span.events().size() >= spanLength || span.bytes() >= options.keepBytes() / 8) {
                spans.put(root.revision().value(), new HistorySpan(root, now));
            }
            forgetExcess(now);
        } finally {
            lock.unlock();
        }
    }

    /** Wakes the watchers of all ranges that have changed since the last call. For the publisher only. */
    public void wakeFollowers() {
        unnotified.forEach(EventBuffer::wake);
        unnotified.clear();
    }

    /**
     * Resets the timeline to a state whose preceding events are unknown. Discards the history and expires all watches.
     *
     * @param root the new state
     * @throws IllegalArgumentException if it is older than the newest root
     */
    public void restart(Root root) {
        lock.lock();
        try {
            if (newest.revision().isAfter(root.revision())) {
                throw new IllegalArgumentException(
                        "revision " + root.revision() + " cannot come after revision " + newest.revision());
            }
            topics.values().forEach(EventBuffer::expireAll);
            topics.clear();
            watches.set(0);
            spans.clear();
            spans.put(root.revision().value(), new HistorySpan(root, options.clock().getAsLong()));
            keptBytes.set(0);
            newest = root;
            oldest = root.revision();
        } finally {
            lock.unlock();
        }
    }

    private static List<Range> ranges(Event event) {
        return List.of(
                Range.collection(event.key().collection()),
                Range.namespace(event.key().collection(), event.key().namespace()));
    }

    private void forgetExcess(long now) {
        while (spans.size() > 1) {
            HistorySpan first = spans.firstEntry().getValue();
            if (keptEvents() <= options.keepEvents()
                    && keptBytes.get() <= options.keepBytes()
                    && now - first.touched() <= options.keepFor().toNanos()) {
                return;
            }
            forgetFirst();
        }
    }

    private void forgetFirst() {
        HistorySpan first = spans.pollFirstEntry().getValue();
        oldest = spans.firstEntry().getValue().base().revision();
        keptBytes.addAndGet(-first.bytes());
        for (Event event : first.events()) {
            forget(event);
        }
    }

    private void forget(Event event) {
        for (Range range : ranges(event)) {
            EventBuffer topic = topics.get(range);
            if (topic == null) {
                throw new IllegalStateException(
                        "the event of revision " + event.revision() + " is in no topic " + range);
            }
            topic.forgetOldest();
            if (topic.isUnused()) {
                topics.remove(range);
            }
        }
    }

    /**
     * Returns the view at a revision.
     *
     * @throws CompactedException if the revision has been compacted
     * @throws IllegalArgumentException if it is in the future
     */
    public View view(Revision revision) {
        Root root = newest;
        if (revision.equals(root.revision())) {
            return root;
        }
        List<Event> events;
        lock.lock();
        try {
            check(revision);
            HistorySpan span = spans.floorEntry(revision.value()).getValue();
            root = span.base();
            events = span.eventsTo(revision);
        } finally {
            lock.unlock();
        }
        for (Event event : events) {
            root = root.after(event);
        }
        return root;
    }

    /**
     * Watches a range for events after a revision.
     *
     * @param interest the event filter; must be fast and must neither block nor throw
     * @throws CompactedException if the revision has been compacted
     * @throws IllegalArgumentException if it is in the future
     * @throws StoreException if the timeline is closed
     */
    public Watch watch(Range range, Revision after, Predicate<Event> interest) {
        lock.lock();
        try {
            if (closed) {
                throw new StoreException("cannot watch " + range + ": the store is closed");
            }
            check(after);
            EventBuffer topic = topics.computeIfAbsent(range, _ -> new EventBuffer());
            WatchCursor cursor = new WatchCursor(this, range, topic, interest, topic.firstAfter(after), after);
            topic.register(cursor);
            watches.incrementAndGet();
            return cursor;
        } finally {
            lock.unlock();
        }
    }

    private void check(Revision revision) {
        if (oldest.isAfter(revision)) {
            throw new CompactedException(revision, oldest);
        }
        if (revision.isAfter(newest.revision())) {
            throw new IllegalArgumentException(
                    "revision " + revision + " is in the future, the newest is " + newest.revision());
        }
    }

    /** Drops a watch that has been closed. */
    void forget(WatchCursor cursor) {
        lock.lock();
        try {
            if (cursor.topic().unregister(cursor)) {
                watches.decrementAndGet();
                if (cursor.topic().isUnused()) {
                    topics.remove(cursor.range(), cursor.topic());
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Discards the history before a revision.
     *
     * @param revision the oldest revision to retain; ignored unless it is after {@link #oldest()}
     * @throws IllegalArgumentException if it is in the future
     */
    public void compact(Revision revision) {
        lock.lock();
        try {
            if (!revision.isAfter(oldest)) {
                return;
            }
            check(revision);
            while (spans.size() > 1 && spans.higherKey(spans.firstKey()) <= revision.value()) {
                forgetFirst();
            }
            shorten(spans.pollFirstEntry().getValue(), revision);
        } finally {
            lock.unlock();
        }
    }

    /** Trims the oldest span so that it starts at the revision. */
    private void shorten(HistorySpan span, Revision revision) {
        Root base = span.base();
        List<Event> gone = span.eventsTo(revision);
        for (Event event : gone) {
            base = base.after(event);
        }
        HistorySpan rest = new HistorySpan(base, span.touched());
        for (Event event : span.events().subList(gone.size(), span.events().size())) {
            rest.add(event, span.touched());
        }
        spans.put(revision.value(), rest);
        oldest = revision;
        keptBytes.addAndGet(rest.bytes() - span.bytes());
        gone.forEach(this::forget);
    }

    /** Closes all watches. Views remain readable. Idempotent. */
    public void close() {
        lock.lock();
        try {
            closed = true;
            topics.values().forEach(EventBuffer::endAll);
            watches.set(0);
        } finally {
            lock.unlock();
        }
    }
}
