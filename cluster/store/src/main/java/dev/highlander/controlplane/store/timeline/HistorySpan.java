package dev.highlander.controlplane.store.timeline;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Revision;
import java.util.ArrayList;
import java.util.List;

/**
 * A piece of history: a retained root and the events up to the next retained root.
 *
 * <p>Retaining every revision's root would retain a copied tree path per change. Occasional roots cost almost nothing,
 * and those in between are rebuilt by replaying a few events.
 */
final class HistorySpan {
    /**
     * The estimated memory of an event in bytes, apart from the replaced document: the event, its entry, its slots in
     * two topics and its share of the retained roots.
     */
    private static final long COST = 400;

    private final Root base;
    private final List<Event> events = new ArrayList<>();
    private long bytes;
    private long touched;

    HistorySpan(Root base, long now) {
        this.base = base;
        this.touched = now;
    }

    void add(Event event, long now) {
        events.add(event);
        bytes += cost(event);
        touched = now;
    }

    private static long cost(Event event) {
        return COST + (event.previous() == null ? 0 : event.previous().document().size());
    }

    Root base() {
        return base;
    }

    List<Event> events() {
        return events;
    }

    long bytes() {
        return bytes;
    }

    /** The clock time at which the last event was added. */
    long touched() {
        return touched;
    }

    /** The events after the base up to a revision. */
    List<Event> eventsTo(Revision revision) {
        return List.copyOf(events.subList(0, (int) (revision.value() - base.revision().value())));
    }
}
