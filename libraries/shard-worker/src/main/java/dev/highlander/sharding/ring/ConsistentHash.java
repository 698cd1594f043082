package dev.highlander.sharding.ring;

import java.util.Comparator;
import java.util.List;

/**
 * Consistent hashing with virtual nodes (Karger and others, 1997): who joins takes only what becomes its own, who goes leaves only what it
 * had. Does not look at the present ring, so what a shard owns depends on nothing but the names of all.
 *
 * @param virtualNodes points of the ring for each shard; the more, the evener
 */
record ConsistentHash(int virtualNodes) implements Strategy {
    @Override
    public Ring assign(Ring present, List<Member> members) {
        if (members.isEmpty()) {
            return Ring.EMPTY;
        }
        List<Member> sorted = members.stream().sorted(Comparator.comparing(Member::name)).toList();
        VirtualNodes nodes = new VirtualNodes(sorted, virtualNodes);
        Ring.Builder ring = new Ring.Builder(sorted.stream().map(Member::name).toList());
        for (int slot = 0; slot < SlotSet.SLOTS; slot++) {
            ring.give(slot, nodes.memberAt(nodes.after(SlotSet.start(slot))));
        }
        return ring.build();
    }
}
