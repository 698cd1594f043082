package dev.highlander.ownership;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * An in-memory fence, for a target in this JVM. Thread-safe.
 *
 * <p>It is lost with its process. A target whose data outlives the process must store the epoch with that data.
 */
public final class LocalFence implements Fence {
    private final ConcurrentMap<LeaseName, Mark> marks = new ConcurrentHashMap<>();

    /** Creates a fence that has seen nothing. */
    public LocalFence() {}

    @Override
    public CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch) {
        Mark mark = marks.compute(lease, (ignored, old) -> old == null || epoch.isAfter(old.epoch)
                ? new Mark(epoch, holder)
                // An epoch seen in an effect before its owner raised the fence is claimed by the first who does.
                : epoch.equals(old.epoch) && old.holder.equals(UNCLAIMED) ? new Mark(epoch, holder) : old);
        return CompletableFuture
                .completedFuture(new Answer(mark.epoch.equals(epoch) && mark.holder.equals(holder), mark.epoch));
    }

    /** Admits a write, and records its epoch, unless a higher epoch has been seen. */
    public boolean admit(LeaseName lease, Epoch epoch) {
        Mark mark = marks.compute(lease,
                (ignored, old) -> old == null || epoch.isAfter(old.epoch) ? new Mark(epoch, UNCLAIMED) : old);
        return mark.epoch.equals(epoch);
    }

    /**
     * Like {@link #admit}, for a caller that wants an exception.
     *
     * @throws StaleEpochException if the epoch is lower than the highest seen
     */
    public void require(LeaseName lease, Epoch epoch) {
        if (!admit(lease, epoch)) {
            throw new StaleEpochException(lease, epoch, seen(lease));
        }
    }

    @Override
    public CompletionStage<Epoch> highest(LeaseName lease) {
        return CompletableFuture.completedFuture(seen(lease));
    }

    /** Returns the highest epoch seen, {@link Epoch#NONE} if none. */
    public Epoch seen(LeaseName lease) {
        Mark mark = marks.get(lease);
        return mark == null ? Epoch.NONE : mark.epoch;
    }

    private static final HolderId UNCLAIMED = HolderId.of("-", "-");

    private record Mark(Epoch epoch, HolderId holder) {}
}
