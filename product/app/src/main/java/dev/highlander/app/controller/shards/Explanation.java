package dev.highlander.app.controller.shards;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec.Arriving;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Which shard owns a key, and why.
 *
 * @param config {@code namespace/name} of the ShardConfig
 * @param position the key's position on the ring, 0 to 2³²-1
 * @param slot the slot that contains it
 * @param lease the name under which receivers track its owners' epochs
 * @param owner the owning shard; empty if there is none now
 * @param epoch the owner's epoch
 * @param holder the pod or process that may act; empty if none may
 * @param why the explanation, in sentences
 */
public record Explanation(String config, long position, int slot, String lease, String owner, long epoch,
        String holder, List<String> why) {
    /** Copies the list. */
    public Explanation {
        why = List.copyOf(why);
    }

    /** Explains a position. */
    public static Explanation of(Division division, long position) {
        int slot = SlotSet.slotOf(position);
        Optional<ShardInstance> owner = division.owned().shardOf(slot).flatMap(division::shard);
        List<String> why = new ArrayList<>(underWay(division, slot));
        owner.ifPresent(shard -> why.addAll(reasons(division, shard, slot)));
        if (owner.isEmpty() && why.isEmpty()) {
            why.add(division.members().isEmpty()
                    ? "there is no worker that could own it"
                    : "its owner is gone; it gets a new one once the old lease has expired");
        }
        return new Explanation(division.fullName(), position, slot,
                "shard.io/" + division.config().getMetadata().getUid() + "/" + slot,
                owner.map(shard -> shard.getMetadata().getName()).orElse(""),
                owner.map(shard -> shard.getSpec().epoch()).orElse(0L),
                owner.flatMap(Division::worker).map(WorkerProcess::pod).filter(pod -> !pod.isEmpty())
                        .or(() -> owner.flatMap(Division::worker).map(WorkerProcess::token)).orElse(""),
                why);
    }

    private static List<String> underWay(Division division, int slot) {
        List<String> why = new ArrayList<>();
        for (ShardInstance shard : division.shards()) {
            String name = shard.getMetadata().getName();
            for (Leaving leaving : shard.getSpec().leaving()) {
                if (SlotSet.of(leaving.hashRanges()).contains(slot) && division.owned().shardOf(slot).isEmpty()) {
                    why.add("it is paused while it moves from " + name + " to " + leaving.to() + ", since "
                            + leaving.since()
                            + ": "
                            + (division.shard(name).map(one -> one.statusOrSilent().epoch()).orElse(0L) >= leaving
                                    .epoch() ? name + " has released it" : name + " has not released it"));
                }
            }
            for (Arriving arriving : shard.getSpec().arriving()) {
                if (SlotSet.of(arriving.hashRanges()).contains(slot)) {
                    why.add("it will go from " + arriving.from() + " to " + name);
                }
            }
        }
        return why;
    }

    private static List<String> reasons(Division division, ShardInstance owner, int slot) {
        List<String> why = new ArrayList<>();
        String name = owner.getMetadata().getName();
        if (owner.getSpec().holder().isEmpty()) {
            why.add("no worker runs for " + name + ", so its keys wait until they are reassigned");
        }
        division.spec().ifPresent(spec -> why.add(rule(division, spec, name, slot)));
        return why;
    }

    private static String rule(Division division, ShardConfigSpec spec, String owner, int slot) {
        Ring planned = division.planned();
        String there = Strategy.of(spec).assign(planned, division.members()).shardOf(slot).orElse(owner);
        if (!there.equals(owner)) {
            return spec.loadBalanceStrategy() + " wants it at " + there + ", where it goes next";
        }
        return switch (spec.loadBalanceStrategy()) {
            case CONSISTENT_HASH -> "consistent-hash: " + owner + " has the next point on the ring";
            case BOUNDED_HASH -> "bounded-hash: " + owner
                    + " had it or was the next on the ring with room, and is within its bounds";
            case ROUND_ROBIN -> "round-robin: it was assigned to " + owner + ", which is within its equal share";
            case WEIGHTED -> "weighted: it was assigned to " + owner + ", which is within the share for its capacity";
            case ZONE_AWARE -> "zone-aware: it was assigned to " + owner + ", which is within its zone's share";
            case LEAST_LOADED ->
                "least-loaded: it was assigned to " + owner + ", whose load is not far above the others'";
        };
    }

    /** The dead letter that a worker reports for a key; empty if it lists none. */
    public static Optional<DeadLetter> givenUp(Division division, String key) {
        return division.shards().stream().flatMap(shard -> shard.statusOrSilent().deadLetters().stream())
                .filter(letter -> letter.key().equals(key)).findFirst();
    }
}
