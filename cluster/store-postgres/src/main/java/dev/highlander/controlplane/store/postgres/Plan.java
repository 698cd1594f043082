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
 * What is to be done with waiting changes, as far as this server can see. Others may have written meanwhile, so the log has the last word.
 *
 * @param batch those that would take effect; null if none would
 * @param refused those that would not
 * @param later those that must wait for the answer to the batch
 */
record Plan(@Nullable Batch batch, List<Pending> refused, List<Pending> later) {
    /**
     * A batch takes no further change once it has this size. With the largest object it stays below the 8 MiB at which the previous
     * release cannot read on.
     */
    static final int BATCH_BYTES = 2 << 20;
    /**
     * Decides changes in their order.
     *
     * <p>A change is decided by its own key alone, and the log keeps it only if nobody has touched that key since. So it may get any
     * revision. The exception is one that expects a revision which the batch itself would have to give: it waits until that is known.
     *
     * @param root what the log leads to
     * @param base where the log ended then
     * @param encoder is used up
     */
    static Plan of(List<Pending> waiting, Root root, Position base, Encoder encoder) {
        List<Pending> changes = new ArrayList<>(waiting.size());
        List<Pending> refused = new ArrayList<>();
        long[] keys = new long[waiting.size()];
        int[] ends = new int[waiting.size()];
        encoder.reset(0);
        Root reached = root;
        for (int i = 0; i < waiting.size(); i++) {
            Pending pending = waiting.get(i);
            if (!changes.isEmpty() && (encoder.size() >= BATCH_BYTES || guesses(pending, root.revision()))) {
                return new Plan(batch(base, changes, keys, ends, encoder), refused,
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
        return new Plan(changes.isEmpty() ? null : batch(base, changes, keys, ends, encoder), refused, List.of());
    }

    private static boolean guesses(Pending pending, Revision known) {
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
