package dev.highlander.sharding.ring;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2018): a slot whose shard is full goes to
 * the next shard on the ring that has room. The paper reassigns everything after a change, which cascades slots from
 * one full shard to the next. Here slots stay in place as long as the bounds allow:
 * <ol>
 * <li>Shards above the upper bound release their surplus.
 * <li>If the free slots cannot bring every shard to the lower bound, the fullest shards release the shortfall.
 * <li>Free slots are assigned along the ring, reserving enough for shards below the lower bound.
 * </ol>
 *
 * <p>Any assignment within the bounds needs the moves of steps 1 and 2, so the number of moves is minimal. Apart from
 * rounding, a joining shard moves at most the mean share, and a leaving shard only its own slots.
 *
 * @param virtualNodes the number of ring points per shard
 * @param factor the upper bound as a multiple of the mean, at least 1
 */
record BoundedHash(int virtualNodes, double factor) implements Strategy {
    /**
     * Whatever the upper bound, each shard gets at least the mean divided by this, so that a new shard relieves the
     * others.
     */
    private static final double WIDEST_BELOW = 1.1;
    private static final int UNASSIGNED = -1;

    @Override
    public Ring assign(Ring present, List<Member> members) {
        if (members.isEmpty()) {
            return Ring.EMPTY;
        }
        List<Member> sorted = members.stream().sorted(Comparator.comparing(Member::name)).toList();
        double mean = (double) SlotSet.SLOTS / sorted.size();
        Assignment assignment = new Assignment(present, sorted.stream().map(Member::name).toList(),
                (int) (mean / Math.min(factor, WIDEST_BELOW)), (int) Math.ceil(mean * factor));
        VirtualNodes nodes = new VirtualNodes(sorted, virtualNodes);
        assignment.free(assignment.kept(), nodes);
        assignment.along(nodes);
        return assignment.ring();
    }

    /** An assignment in progress. Members are identified by their index in {@code names}. */
    private static final class Assignment {
        private final List<String> names;
        private final int least;
        private final int most;
        private final int[] owners = new int[SlotSet.SLOTS];
        private final int[] counts;
        /** The number of free slots that shards below the lower bound do not need. */
        private int spare;

        Assignment(Ring present, List<String> names, int least, int most) {
            this.names = names;
            this.least = least;
            this.most = most;
            this.counts = new int[names.size()];
            Arrays.fill(owners, UNASSIGNED);
            Map<String, SlotSet> had = present.slots();
            IntStream.range(0, counts.length).forEach(
                    member -> had.getOrDefault(names.get(member), SlotSet.NONE).forEach(slot -> give(slot, member)));
        }

        /** Steps 1 and 2: returns how many slots each member keeps. */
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

        /**
         * Frees the surplus slots, preferring those whose next ring point belongs to a member below the lower bound.
         */
        void free(int[] kept, VirtualNodes nodes) {
            free(kept, slot -> counts[nodes.memberAt(nodes.after(SlotSet.start(slot)))] < least);
            free(kept, ignored -> true);
        }

        private void free(int[] kept, IntPredicate which) {
            for (int slot = 0; slot < owners.length; slot++) {
                int owner = owners[slot];
                if (owner != UNASSIGNED && counts[owner] > kept[owner] && which.test(slot)) {
                    counts[owner]--;
                    owners[slot] = UNASSIGNED;
                }
            }
        }

        /** Step 3. Assigns in slot order to keep adjacent slots together: fewer ranges make smaller ShardInstances. */
        void along(VirtualNodes nodes) {
            spare = spare(counts);
            int[] next = IntStream.range(0, nodes.size()).toArray();
            for (int slot = 0; slot < owners.length; slot++) {
                if (owners[slot] == UNASSIGNED) {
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

        /**
         * Returns the first point at or after {@code from} whose member has room. Later searches skip the points of
         * full members.
         */
        private int withRoom(VirtualNodes nodes, int[] next, int from) {
            int point = from;
            while (counts[nodes.memberAt(point)] >= (spare > 0 ? most : least)) {
                if (next[point] == point) {
                    next[point] = (point + 1) % next.length;
                }
                // Path halving, as in union-find.
                next[point] = next[next[point]];
                point = next[point];
            }
            return point;
        }
    }
}
