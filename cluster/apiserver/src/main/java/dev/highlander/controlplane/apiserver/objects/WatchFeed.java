package dev.highlander.controlplane.apiserver.objects;

import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of one watch: optionally the initial state, and then all changes, filtered by the selectors. For one
 * reader.
 */
public final class WatchFeed implements AutoCloseable {
    private static final int BATCH = 256;

    private final Selection selection;
    private final Watch watch;
    private final boolean announcesEnd;
    private @Nullable Iterator<Entry> initial;
    private Revision position;

    WatchFeed(Selection selection, Watch watch, @Nullable View initial, boolean announcesEnd) {
        this.selection = selection;
        this.watch = watch;
        this.announcesEnd = announcesEnd;
        this.initial = initial == null ? null : initial.range(selection.range()).iterator();
        this.position = initial == null ? watch.position() : initial.revision();
    }

    /**
     * Waits for events.
     *
     * @param timeout the timeout
     * @return the next events in order; empty on timeout or if the feed is closed
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 410 if the watch has fallen behind
     *     compaction
     * @throws InterruptedException if the thread is interrupted
     */
    public List<WatchEvent> next(Duration timeout) throws InterruptedException {
        if (initial != null) {
            return initialEvents(initial);
        }
        List<Event> changes;
        try {
            changes = watch.poll(timeout, BATCH);
        } catch (CompactedException e) {
            throw Watching.tooOld(e);
        }
        position = watch.position();
        List<WatchEvent> events = new ArrayList<>(changes.size());
        for (Event change : changes) {
            WatchEvent event = seen(change);
            if (event != null) {
                events.add(event);
            }
        }
        return events;
    }

    /** Returns a bookmark for the current position. */
    public WatchEvent bookmark() {
        return new WatchEvent(WatchEvent.Type.BOOKMARK, null, position);
    }

    /** Whether the initial events have been returned, so that bookmarks may be sent. */
    public boolean isLive() {
        return initial == null;
    }

    public boolean isClosed() {
        return watch.isClosed();
    }

    @Override
    public void close() {
        watch.close();
    }

    private List<WatchEvent> initialEvents(Iterator<Entry> entries) {
        List<WatchEvent> events = new ArrayList<>(BATCH);
        while (entries.hasNext() && events.size() < BATCH) {
            Entry entry = entries.next();
            if (selection.selectsAll() || selection.matches(entry)) {
                events.add(new WatchEvent(WatchEvent.Type.ADDED, entry, entry.modified()));
            }
        }
        if (!entries.hasNext()) {
            initial = null;
            if (announcesEnd) {
                events.add(new WatchEvent(WatchEvent.Type.INITIAL_EVENTS_END, null, position));
            }
        }
        return events;
    }

    /**
     * Maps a change to an event. An object that starts to match the selectors is ADDED, and one that stops is DELETED.
     */
    private @Nullable WatchEvent seen(Event change) {
        Entry previous = change.previous();
        Entry current = change.current();
        boolean was = previous != null && (selection.selectsAll() || selection.matches(previous));
        boolean is = current != null && (selection.selectsAll() || selection.matches(current));
        if (is) {
            return new WatchEvent(was ? WatchEvent.Type.MODIFIED : WatchEvent.Type.ADDED, current, change.revision());
        }
        return was ? new WatchEvent(WatchEvent.Type.DELETED, previous, change.revision()) : null;
    }
}
