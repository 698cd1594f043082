package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Expectation;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.format.Encoder;
import dev.highlander.controlplane.store.sequence.Pending;
import dev.highlander.controlplane.store.timeline.Root;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pending changes, partitioned by checking their preconditions against the local replica. The result is tentative,
 * because other servers may have appended to the log since.
 *
 * @param batch the changes whose preconditions hold; null if there are none
 * @param refused the changes whose preconditions fail
 * @param later the changes deferred until the batch's result is known
 */
record BatchPlan(@Nullable Batch batch, List<Pending> refused, List<Pending> later) {
    /**
     * The size at which a batch is full. Even with the largest object added it stays below 8 MiB, the size at which the
     * previous release gets stuck reading the log.
     */
    static final int BATCH_BYTES = 2 << 20;
    /**
     * Checks the changes in order.
     *
     * <p>A precondition depends only on the change's own key, and the log rejects the change if that key has been
     * written since {@code base}, so any revision may be assigned to it. A change that expects a revision newer than
     * {@code root} is deferred, because this batch might produce that revision.
     *
     * @param root the state at {@code base}
     * @param base the last known log position
     * @param encoder a scratch buffer, which is overwritten
     */
    static BatchPlan of(List<Pending> waiting, Root root, Position base, Encoder encoder) {
        List<Pending> changes = new ArrayList<>(waiting.size());
        List<Pending> refused = new ArrayList<>();
        long[] keys = new long[waiting.size()];
        int[] ends = new int[waiting.size()];
        encoder.reset(0);
        Root reached = root;
        for (int i = 0; i < waiting.size(); i++) {
            Pending pending = waiting.get(i);
            if (!changes.isEmpty()
                    && (encoder.size() >= BATCH_BYTES || expectsFutureRevision(pending, root.revision()))) {
                return new BatchPlan(batch(base, changes, keys, ends, encoder), refused,
                        new ArrayList<>(waiting.subList(i, waiting.size())));
            }
            Event event = reached.decide(pending.change());
            if (event == null) {
                refused.add(pending);
                continue;
            }
            encoder.event(event);
            keys[changes.size()] = KeyHash.of(event.key());
            ends[changes.size()] = encoder.size();
            changes.add(pending);
            reached = reached.after(event);
        }
        return new BatchPlan(changes.isEmpty() ? null : batch(base, changes, keys, ends, encoder), refused, List.of());
    }

    private static boolean expectsFutureRevision(Pending pending, Revision known) {
        return pending.change().expected() instanceof Expectation.At(Revision expected) && expected.isAfter(known);
    }

    private static Batch batch(Position base, List<Pending> changes, long[] keys, int[] ends, Encoder encoder) {
        byte[] payload = new byte[encoder.size()];
        encoder.written().get(payload);
        return new Batch(base, changes, Arrays.copyOf(keys, changes.size()), Arrays.copyOf(ends, changes.size()),
                payload,
                Encoder.VERSION);
    }
}
