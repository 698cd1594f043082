package dev.highlander.bench.election.witness;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The witness's history and fence for one lease. Thread-safe.
 *
 * <p>With fencing, it accepts a request with a new highest epoch, or with the current epoch from the holder that first
 * presented it. Without fencing, it accepts everything.
 */
final class Ledger {
    /** The maximum number of entries, which take about 100 bytes each. */
    private static final int MOST = 5_000_000;

    private final boolean fenced;
    // The following fields are guarded by this.
    private final List<Sighting> history = new ArrayList<>();
    private @Nullable Sighting lastAccepted;
    private Epoch highest = Epoch.NONE;
    private @Nullable HolderId newest;

    Ledger(boolean fenced) {
        this.fenced = fenced;
    }

    /**
     * Accepts or rejects a write, and records it.
     *
     * @throws IllegalStateException if the history is full
     */
    synchronized Fence.Answer effect(long nanos, HolderId holder, Epoch epoch, long sequence) {
        return note(nanos, Sighting.Kind.EFFECT, holder, epoch, sequence);
    }

    /** Tries to raise the fence. {@link Epoch#NONE} only queries the highest epoch. */
    synchronized Fence.Answer raise(long nanos, HolderId holder, Epoch epoch) {
        return epoch.equals(Epoch.NONE)
                ? new Fence.Answer(true, highest)
                : note(nanos, Sighting.Kind.RAISE, holder, epoch, 0);
    }

    private Fence.Answer note(long nanos, Sighting.Kind kind, HolderId holder, Epoch epoch, long sequence) {
        if (history.size() >= MOST) {
            throw new IllegalStateException("the witness's history is limited to " + MOST + " entries");
        }
        boolean accepted = !fenced || epoch.isAfter(highest) || (epoch.equals(highest) && holder.equals(newest));
        if (accepted && epoch.isAfter(highest)) {
            highest = epoch;
            newest = holder;
        }
        Sighting sighting = new Sighting(nanos, kind, holder, epoch, sequence, accepted);
        history.add(sighting);
        if (accepted && kind == Sighting.Kind.EFFECT) {
            lastAccepted = sighting;
        }
        return new Fence.Answer(accepted, highest);
    }

    /** The history, starting at a zero-based index. */
    synchronized List<Sighting> history(int from) {
        if (from < 0) {
            throw new IllegalArgumentException("from: " + from + ", expected 0 or more");
        }
        return List.copyOf(history.subList(Math.min(from, history.size()), history.size()));
    }

    /** The last accepted write. */
    synchronized Optional<Sighting> last() {
        return Optional.ofNullable(lastAccepted);
    }
}
