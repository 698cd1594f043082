package dev.highlander.sharding.ring;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2018): a slot whose shard is full goes to the next one on the ring
 * that is not. The paper deals everything anew after a change, which pushes slots from one full shard to the next. Here they stay where they are as
 * long as the bounds allow:
 *
 * <ol>
 * <li>Who has more than the most gives up the surplus.
 * <li>If what is free then does not bring everybody to the least, the fullest give up what is missing.
 * <li>What is free is dealt along the ring, leaving enough for those below the least.
 * </ol>
 *
 * <p>Every ring within these bounds takes the moves of the first two steps, so none is reached with fewer. But for rounding, that is no more than a
 * mean share when a shard joins, and only its own slots when one goes.
 *
 * @param virtualNodes points of the ring for each shard
 * @param factor how many times the mean a shard may get, at least 1
 */
record BoundedHash(int virtualNodes, double factor) implements Strategy {
    /** However much a shard may have, none has less than the mean divided by this: a new one is there to relieve the others. */
    private static final double WIDEST_BELOW = 1.1;
    private static final int NOBODY = -1;

    @Override
    public Ring assign(Ring present, List<Member> members) {
        if (members.isEmpty()) {
            return Ring.EMPTY;
        }
        List<Member> sorted = members.stream().sorted(Comparator.comparing(Member::name)).toList();
        double mean = (double) SlotSet.SLOTS / sorted.size();
        Deal deal = new Deal(present, sorted.stream().map(Member::name).toList(),
                (int) (mean / Math.min(factor, WIDEST_BELOW)), (int) Math.ceil(mean * factor));
        VirtualNodes nodes = new VirtualNodes(sorted, virtualNodes);
        deal.free(deal.kept(), nodes);
        deal.along(nodes);
        return deal.ring();
    }

    /** A ring on its way into the bounds. Members are known by their places among the names. */
    private static final class Deal {
        private final List<String> names;
        private final int least;
        private final int most;
        private final int[] owners = new int[SlotSet.SLOTS];
        private final int[] counts;
        /** Free slots that those below the least do not need. */
        private int spare;

        Deal(Ring present, List<String> names, int least, int most) {
            this.names = names;
            this.least = least;
            this.most = most;
            this.counts = new int[names.size()];
            Arrays.fill(owners, NOBODY);
            Map<String, SlotSet> had = present.slots();
            IntStream.range(0, counts.length).forEach(
                    member -> had.getOrDefault(names.get(member), SlotSet.NONE).forEach(slot -> give(slot, member)));
        }

        /** Steps 1 and 2: how many of its slots each keeps. */
        int[] kept() {
            int[] kept = IntStream.of(counts).map(count -> Math.min(count, most)).toArray();
            int missing = -spare(kept);
            for (int level = IntStream.of(kept).max().orElseThrow(); missing > 0; level--) {
                for (int member = 0; member < kept.length && missing > 0; member++) {
                    if (kept[member] == level) {
                        kept[member]--;
                        missing--;
                    }
                }
            }
            return kept;
        }

        /** Takes the others away, first those whose next point on the ring is of somebody who needs them. */
        void free(int[] kept, VirtualNodes nodes) {
            free(kept, slot -> counts[nodes.memberAt(nodes.after(SlotSet.start(slot)))] < least);
            free(kept, ignored -> true);
        }

        private void free(int[] kept, IntPredicate which) {
            for (int slot = 0; slot < owners.length; slot++) {
                int owner = owners[slot];
                if (owner != NOBODY && counts[owner] > kept[owner] && which.test(slot)) {
                    counts[owner]--;
                    owners[slot] = NOBODY;
                }
            }
        }

        /** Step 3. In the order of the slots, so that neighbours stay together: the fewer ranges, the smaller the objects. */
        void along(VirtualNodes nodes) {
            spare = spare(counts);
            int[] next = IntStream.range(0, nodes.size()).toArray();
            for (int slot = 0; slot < owners.length; slot++) {
                if (owners[slot] == NOBODY) {
                    int member = nodes.memberAt(withRoom(nodes, next, nodes.after(SlotSet.start(slot))));
                    spare -= counts[member] < least ? 0 : 1;
                    give(slot, member);
                }
            }
        }

        Ring ring() {
            Ring.Builder ring = new Ring.Builder(names);
            for (int slot = 0; slot < owners.length; slot++) {
                ring.give(slot, owners[slot]);
            }
            return ring.build();
        }

        private void give(int slot, int member) {
            owners[slot] = member;
            counts[member]++;
        }

        private int spare(int[] held) {
            return SlotSet.SLOTS - IntStream.of(held).map(count -> Math.max(count, least)).sum();
        }

        /** The first point from {@code from} on whose member has room. Points of full members are jumped over ever after. */
        private int withRoom(VirtualNodes nodes, int[] next, int from) {
            int point = from;
            while (counts[nodes.memberAt(point)] >= (spare > 0 ? most : least)) {
                if (next[point] == point) {
                    next[point] = (point + 1) % next.length;
                }
                // Halves the way for whoever comes here later.
                next[point] = next[next[point]];
                point = next[point];
            }
            return point;
        }
    }
}
