package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.sequence.Pending;
import dev.highlander.controlplane.store.timeline.Root;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes that this server is appending to the log. Their preconditions held at the base position. */
final class Batch {
    private final UUID id = UUID.randomUUID();
    private final Position base;
    private final List<Pending> changes;
    private final long[] keys;
    private final int[] ends;
    private final byte[] payload;
    private final int format;

    /**
     * The event of each change, in order, or null for a rejected change. The list is null until the result is known.
     */
    private volatile @Nullable List<@Nullable Event> committed;

    private volatile boolean forgotten;

    /**
     * Creates a batch.
     *
     * @param base the log position at which the preconditions were checked
     * @param changes the changes, in order
     * @param keys the hash of each change's key
     * @param ends the end offset of each change in the payload
     * @param payload the encoded changes
     * @param format the version of the encoding
     */
    Batch(Position base, List<Pending> changes, long[] keys, int[] ends, byte[] payload, int format) {
        this.base = base;
        this.changes = changes;
        this.keys = keys;
        this.ends = ends;
        this.payload = payload;
        this.format = format;
    }

    UUID id() {
        return id;
    }

    Position base() {
        return base;
    }

    List<Pending> changes() {
        return changes;
    }

    long[] keys() {
        return keys;
    }

    int[] ends() {
        return ends;
    }

    byte[] payload() {
        return payload;
    }

    int format() {
        return format;
    }

    /**
     * Returns the event of each change, with null for a change that conflicted with another server's. Returns null
     * until the batch has been seen in the log.
     */
    @Nullable
    List<@Nullable Event> committed() {
        return committed;
    }

    /** Records that the log was compacted, so it is no longer possible to tell whether the batch was committed. */
    void forget() {
        forgotten = true;
    }

    boolean isOutcomeUnknown() {
        return forgotten;
    }

    /**
     * Records that the batch is in the log, and assigns revisions to its changes.
     *
     * @param row the batch's row in the log
     * @param root the state before the batch
     * @return the events of the committed changes
     */
    List<Event> land(LogRow row, Root root) {
        Set<Long> kept = row.keys() == null || row.changes() == changes.size()
                ? Set.of()
                : Arrays.stream(row.keys()).boxed().collect(Collectors.toSet());
        List<@Nullable Event> found = new ArrayList<>(changes.size());
        List<Event> events = new ArrayList<>(row.changes());
        Root reached = root;
        for (int i = 0; i < keys.length; i++) {
            if (row.changes() != changes.size() && !kept.contains(keys[i])) {
                found.add(null);
                continue;
            }
            Event event = reached.decide(changes.get(i).change());
            if (event == null) {
                throw new IllegalStateException("the log has kept a change of " + changes.get(i).change().key()
                        + " in the batch up to revision " + row.revision() + " that cannot take effect there");
            }
            events.add(event);
            found.add(event);
            reached = reached.after(event);
        }
        committed = found;
        return events;
    }
}
