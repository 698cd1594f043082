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

/** Changes of this server on their way into the log: each would take effect, as far as the server knew when it decided them. */
final class Batch {
    private final UUID id = UUID.randomUUID();
    private final Position base;
    private final List<Pending> changes;
    private final long[] keys;
    private final int[] ends;
    private final byte[] payload;
    private final int format;

    /** What each change has become, in the order of the changes, with null for one that is not in the log; null until that is known. */
    private volatile @Nullable List<@Nullable Event> landed;

    private volatile boolean forgotten;

    /**
     * A batch.
     *
     * @param base where the changes were decided
     * @param changes the changes, in order
     * @param keys the hash of each one's key
     * @param ends where each one ends in the payload
     * @param payload the changes, encoded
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

    /** What each change has become, with null for one that others came before; null as long as nobody has found the batch in the log. */
    @Nullable
    List<@Nullable Event> landed() {
        return landed;
    }

    /** Says that nobody can tell any more whether the batch was in the log. */
    void forget() {
        forgotten = true;
    }

    /** Whether nobody can tell any more whether the batch was in the log. */
    boolean isForgotten() {
        return forgotten;
    }

    /**
     * Says that the batch has been found in the log, and gives its changes their revisions.
     *
     * @param row the batch as it stands there
     * @param root what all batches before it lead to
     * @return the events of the changes that were kept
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
        landed = found;
        return events;
    }
}
