package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.format.Decoder;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.controlplane.store.timeline.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * What this server knows of the log, and its only way into the timeline.
 *
 * <p>Batches may arrive by any way, any number of times and in any order: with the answer to an append, from the table, through
 * Redis. A batch is taken if it is the next one, and that it is, it says itself, by the name of the one before it.
 */
final class Replica {
    private final Timeline timeline;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by lock.
    private final Map<Integer, Decoder> decoders = new HashMap<>();
    private Position position;
    private @Nullable Batch awaited;
    private long bytes;

    /** Stands where the timeline ends. */
    Replica(Timeline timeline, UUID batch) {
        this.timeline = timeline;
        this.position = new Position(timeline.newest().revision(), batch);
    }

    /** What became of a batch that was offered. */
    enum Fit {
        /** It was the next one, and can be seen now. */
        TAKEN,
        /** It is older than what can be seen. */
        KNOWN,
        /** It does not follow what can be seen. */
        MISFIT
    }

    /**
     * The state of the store at the end of a batch.
     *
     * @param root the state
     * @param position the end of the batch
     */
    record State(Root root, Position position) {}

    /** The newest state. */
    State state() {
        lock.lock();
        try {
            return new State(timeline.newest(), position);
        } finally {
            lock.unlock();
        }
    }

    /** How many bytes of changes have been taken so far. */
    long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }

    /** Recognises a batch of this server when it is offered, until another one, or none, is expected. */
    void expect(@Nullable Batch batch) {
        lock.lock();
        try {
            awaited = batch;
        } finally {
            lock.unlock();
        }
    }

    /** Takes a batch if it is the next one. */
    Fit offer(LogRow row) {
        lock.lock();
        try {
            if (row.revision() <= position.revision().value()) {
                return Fit.KNOWN;
            }
            if (!row.previous().equals(position.batch())) {
                return Fit.MISFIT;
            }
            Batch own = awaited != null && awaited.id().equals(row.batch()) ? awaited : null;
            Root root = timeline.newest();
            List<Event> events = own != null ? own.land(row, root) : events(row, root);
            Root reached = root;
            for (Event event : events) {
                reached = reached.after(event);
            }
            if (row.changes() == 0) {
                // Somebody may have seen revisions in between that are no more, so nobody may go on from one of them.
                timeline.restart(leapt(row, root));
            } else {
                check(row, reached);
                timeline.publish(events, reached);
            }
            position = new Position(timeline.newest().revision(), row.batch());
            byte[] payload = own != null ? own.payload() : row.payload();
            bytes += payload == null ? 0 : payload.length;
            return Fit.TAKEN;
        } finally {
            lock.unlock();
        }
    }

    /** The state after the next batch, for whoever reads the log without showing it. */
    State after(State state, LogRow row) {
        lock.lock();
        try {
            if (!row.previous().equals(state.position().batch())) {
                throw new IllegalStateException("the log has batch " + row.batch() + " after " + row.previous()
                        + " where batch " + state.position().batch() + " ends");
            }
            Root reached = state.root();
            for (Event event : events(row, reached)) {
                reached = reached.after(event);
            }
            Root root = row.changes() == 0 ? leapt(row, reached) : reached;
            check(row, root);
            return new State(root, new Position(root.revision(), row.batch()));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Goes on from a state whose way from the present one is not known; open watches are told so.
     *
     * @param lost whether the log never led on from the present state; otherwise it has been cut off, and nobody can tell any more
     *     whether a batch under way was in it
     */
    void restart(State state, boolean lost) {
        lock.lock();
        try {
            if (awaited != null && !lost) {
                awaited.forget();
            }
            timeline.restart(state.root());
            position = state.position();
        } finally {
            lock.unlock();
        }
    }

    private List<Event> events(LogRow row, Root root) {
        if (row.payload() == null) {
            throw new IllegalStateException("batch " + row.batch() + " came without its changes");
        }
        ByteBuffer payload = ByteBuffer.wrap(row.payload());
        Decoder decoder = decoders.computeIfAbsent(row.format(),
                version -> Decoder.of(version, "batch " + row.batch() + " of the log"));
        List<Event> events = new ArrayList<>(row.changes());
        Root reached = root;
        for (int i = 0; i < row.changes(); i++) {
            Event event = decoder.event(payload, reached);
            events.add(event);
            reached = reached.after(event);
        }
        return events;
    }

    private static Root leapt(LogRow row, Root root) {
        return new Root(new Revision(row.revision()), root.tree(), root.bytes());
    }

    private static void check(LogRow row, Root reached) {
        if (reached.revision().value() != row.revision()) {
            throw new IllegalStateException(
                    "batch " + row.batch() + " of " + row.changes() + " changes ends with revision "
                            + row.revision() + " in the log, but leads to " + reached.revision());
        }
    }
}
