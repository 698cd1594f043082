package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a store loses none of a lease's acknowledged writes and does not expire it early. Data loss, a
 * forward clock step or a revocation starts a new generation.
 *
 * <p>All guarantees hold within a generation. Two owners may overlap if their leases were last renewed in different
 * generations. Fencing holds across all of them.
 */
final class StoreGeneration {
    private final Map<Epoch, HolderId> granted;
    private Epoch last;

    /** Creates the first generation. */
    StoreGeneration() {
        this(new HashMap<>(), Epoch.NONE);
    }

    private StoreGeneration(Map<Epoch, HolderId> granted, Epoch last) {
        this.granted = granted;
        this.last = last;
    }

    /** The next generation of a store that has lost no data, but may expire leases early. */
    StoreGeneration expiringEarly() {
        return new StoreGeneration(granted, last);
    }

    /** The next generation of a store that has lost its grants after epoch {@code kept}. */
    StoreGeneration rolledBack(Epoch kept) {
        Map<Epoch, HolderId> left = new HashMap<>(granted);
        left.keySet().removeIf(epoch -> epoch.isAfter(kept));
        return new StoreGeneration(left, kept);
    }

    /** The highest epoch granted. */
    Epoch last() {
        return last;
    }

    /** Records a grant. Returns a description if it reuses or lowers an epoch, and otherwise null. */
    @Nullable
    String grant(HolderId holder, Epoch epoch) {
        HolderId before = granted.putIfAbsent(epoch, holder);
        Epoch highest = last;
        last = last.max(epoch);
        if (before == null) {
            return epoch.isAfter(highest) ? null : "epoch " + epoch + " was granted to " + holder + " after " + highest;
        }
        return before.equals(holder) ? null : "epoch " + epoch + " was granted to " + before + " and to " + holder;
    }
}
