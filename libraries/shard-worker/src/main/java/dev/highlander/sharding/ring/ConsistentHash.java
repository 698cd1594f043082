package dev.highlander.sharding.ring;

import java.util.Comparator;
import java.util.List;

/**
 * Consistent hashing with virtual nodes (Karger et al., 1997): only the slots of a joining or leaving shard move. It
 * ignores the current assignment, so the result depends only on the members' names.
 *
 * @param virtualNodes the number of ring points per shard; more give a more even distribution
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
