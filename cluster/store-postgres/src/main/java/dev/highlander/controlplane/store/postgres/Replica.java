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
 * This server's in-memory replica of the log, and the only writer of its {@link Timeline}.
 *
 * <p>Batches arrive from append responses, the log table and Redis, in any order and possibly more than once. Each
 * names its predecessor, and is applied only if that is the last batch applied.
 */
final class Replica {
    private final Timeline timeline;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by lock.
    private final Map<Integer, Decoder> decoders = new HashMap<>();
    private Position position;
    private @Nullable Batch awaited;
    private long bytes;

    /** Starts at the timeline's newest revision, which is the end of {@code batch}. */
    Replica(Timeline timeline, UUID batch) {
        this.timeline = timeline;
        this.position = new Position(timeline.newest().revision(), batch);
    }

    /** The result of offering a batch. */
    enum OfferResult {
        /** The batch was applied and is visible to readers. */
        APPLIED,
        /** The batch is not newer than the replica. */
        KNOWN,
        /** The batch is newer, but does not directly follow the replica's position. */
        OUT_OF_SEQUENCE
    }

    /**
     * The state of the store at the end of a batch.
     *
     * @param root the state
     * @param position the end of the batch
     */
    record State(Root root, Position position) {}

    State state() {
        lock.lock();
        try {
            return new State(timeline.newest(), position);
        } finally {
            lock.unlock();
        }
    }

    /** The total payload size of the batches applied so far. */
    long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }

    /** Registers this server's in-flight batch, so that {@link #offer} records its result. Null clears it. */
    void expect(@Nullable Batch batch) {
        lock.lock();
        try {
            awaited = batch;
        } finally {
            lock.unlock();
        }
    }

    /** Applies a batch if it directly follows the current position. */
    OfferResult offer(LogRow row) {
        lock.lock();
        try {
            if (row.revision() <= position.revision().value()) {
                return OfferResult.KNOWN;
            }
            if (!row.previous().equals(position.batch())) {
                return OfferResult.OUT_OF_SEQUENCE;
            }
            Batch own = awaited != null && awaited.id().equals(row.batch()) ? awaited : null;
            Root root = timeline.newest();
            List<Event> events = own != null ? own.land(row, root) : events(row, root);
            Root reached = root;
            for (Event event : events) {
                reached = reached.after(event);
            }
            if (row.changes() == 0) {
                // A leap: clients may have seen revisions that were lost, so no watch may resume from before it.
                timeline.restart(leapt(row, root));
            } else {
                check(row, reached);
                timeline.publish(events, reached);
            }
            position = new Position(timeline.newest().revision(), row.batch());
            byte[] payload = own != null ? own.payload() : row.payload();
            bytes += payload == null ? 0 : payload.length;
            return OfferResult.APPLIED;
        } finally {
            lock.unlock();
        }
    }

    /** Computes the state after a batch without publishing it. */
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
     * Resets the replica to a reloaded state, which expires all open watches.
     *
     * @param lost true if the log has diverged from the replica; false if it was compacted, which leaves the result of
     *     an in-flight batch unknown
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
