package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus.PartialRelease;
import dev.highlander.sharding.ring.SlotSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which slots a worker has released while they move to another worker. A slot is released once it has no task in
 * flight (rule 3 of the shard protocol). Not thread-safe.
 */
final class Releases {
    /** By the epoch at which they began to leave, because a slot may return and leave again. */
    private final Map<Long, SlotSet> released = new HashMap<>();
    /** The slots of a handover that failed. It is repeated for exactly those, because their state is already taken from memory. */
    private SlotSet unfinished = SlotSet.NONE;

    /**
     * What a worker reports of its moves.
     *
     * @param epoch up to which everything is released
     * @param partial what is released beyond that
     */
    record Progress(long epoch, @Nullable PartialRelease partial) {
        /** The newest epoch that the report covers. */
        long acknowledged() {
            return partial == null ? epoch : partial.epoch();
        }
    }

    /**
     * Releases the leaving slots that have no task in flight.
     *
     * @param busy read after the tenure has seen {@code spec}, so that no other leaving slot can become busy
     * @param handOver saves the state of slots, given their move; if it throws, they stay unreleased
     * @return whether any slot was released
     */
    boolean releaseIdle(ShardInstanceSpec spec, SlotSet busy, BiConsumer<SlotSet, Leaving> handOver) {
        released.keySet().retainAll(spec.leaving().stream().map(Leaving::epoch).toList());
        boolean any = false;
        for (Leaving move : spec.leaving()) {
            SlotSet idle = unreleased(move).minus(busy);
            for (SlotSet part : List.of(idle.and(unfinished), idle.minus(unfinished))) {
                if (!part.isEmpty()) {
                    unfinished = unfinished.plus(part);
                    handOver.accept(part, move);
                    unfinished = unfinished.minus(part);
                    released.merge(move.epoch(), part, SlotSet::plus);
                    any = true;
                }
            }
        }
        return any;
    }

    /** The slots of a move that are still this worker's to release. */
    SlotSet unreleased(Leaving move) {
        return SlotSet.of(move.hashRanges()).minus(released.getOrDefault(move.epoch(), SlotSet.NONE));
    }

    /** The report on the moves of {@code spec} that began up to an epoch. */
    Progress progress(ShardInstanceSpec spec, long upTo) {
        long complete = upTo;
        SlotSet busy = SlotSet.NONE;
        for (Leaving move : spec.leaving()) {
            SlotSet rest = unreleased(move);
            if (move.epoch() <= upTo && !rest.isEmpty()) {
                complete = Math.min(complete, move.epoch() - 1);
                busy = busy.plus(rest);
            }
        }
        return new Progress(complete, busy.isEmpty() ? null : new PartialRelease(upTo, busy.ranges()));
    }
}
