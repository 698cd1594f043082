package dev.highlander.sharding.worker;

import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last processed resourceVersion of each object. It moves with the slots in a graceful handover, so that a move
 * causes no reprocessing. Otherwise the load after each scale-down would trigger a scale-up. UIDs and versions are
 * stored as 64-bit hashes. Thread-safe.
 */
final class ProcessedVersions implements StateTransfer.SlotState {
    private static final int SIZE = 2 * Long.BYTES + Short.BYTES;
    /** The number of entries that fit into one ConfigMap. */
    private static final int MOST = (1 << 20) / SIZE;
    /** The number of obsolete entries that is tolerated before a cleanup. */
    private static final int SPARE = 10_000;

    private final Map<Long, Mark> marks = new ConcurrentHashMap<>();

    /** A hashed resourceVersion and the object's slot. */
    private record Mark(long version, int slot) {}

    /** Whether this version of the object has been processed. */
    boolean isDone(ObjectMeta object) {
        Mark mark = marks.get(hash(object.getUid()));
        return mark != null && mark.version == hash(object.getResourceVersion());
    }

    /** Records that this version of the object has been processed. */
    void done(ObjectMeta object, int slot) {
        marks.put(hash(object.getUid()), new Mark(hash(object.getResourceVersion()), slot));
    }

    /**
     * Removes the entries of deleted or moved objects, once there are many.
     *
     * @param leaving slots whose entries have yet to be handed over
     * @param keys the number of owned objects
     * @param owned the owned objects
     */
    void keep(SlotSet leaving, int keys, Supplier<Stream<ObjectMeta>> owned) {
        if (marks.size() > 2 * keys + SPARE) {
            // Copied first, so that an object that is created meanwhile keeps its mark.
            Map<Long, Mark> obsolete = new HashMap<>(marks);
            owned.get().forEach(object -> obsolete.remove(hash(object.getUid())));
            obsolete.values().removeIf(mark -> leaving.contains(mark.slot));
            obsolete.forEach(marks::remove);
        }
    }

    /** Removes the entries of the given slots. */
    void forget(SlotSet slots) {
        marks.values().removeIf(mark -> slots.contains(mark.slot));
    }

    @Override
    public byte[] release(SlotSet slots) {
        ByteBuffer state = ByteBuffer.allocate(Math.min(MOST, marks.size()) * SIZE);
        for (Iterator<Map.Entry<Long, Mark>> all = marks.entrySet().iterator(); all.hasNext()
                && state.hasRemaining();) {
            Map.Entry<Long, Mark> one = all.next();
            Mark mark = one.getValue();
            if (slots.contains(mark.slot)) {
                state.putLong(one.getKey()).putLong(mark.version).putShort((short) mark.slot);
                all.remove();
            }
        }
        byte[] bytes = new byte[state.position()];
        state.flip().get(bytes);
        return bytes;
    }

    @Override
    public boolean releasesInParts() {
        return true;
    }

    @Override
    public void adopt(SlotSet slots, byte[] state) {
        for (ByteBuffer rest = ByteBuffer.wrap(state); rest.remaining() >= SIZE;) {
            long object = rest.getLong();
            Mark mark = new Mark(rest.getLong(), rest.getShort());
            if (slots.contains(mark.slot)) {
                marks.put(object, mark);
            }
        }
    }

    private static long hash(@Nullable String text) {
        return KeyRule.hash(Objects.requireNonNullElse(text, ""));
    }
}
