package dev.highlander.sharding.ring;

import dev.highlander.resources.shard.HashRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * An immutable set of slots. A slot is the unit of ownership: 2¹⁸ adjacent positions on the ring.
 *
 * <p>There are {@value #SLOTS} slots: enough to balance a thousand shards to within a sixteenth, and few enough that a
 * shard's ranges fit into its ShardInstance under any strategy.
 */
public final class SlotSet {
    /** How many slots the ring has. */
    public static final int SLOTS = 1 << 14;
    /** The empty set. */
    public static final SlotSet NONE = new SlotSet(new BitSet());
    /** The whole ring. */
    public static final SlotSet ALL = of(IntStream.range(0, SLOTS));

    private static final int POSITION_BITS = 18;
    private static final long POSITIONS = 1L << POSITION_BITS;

    private final BitSet slots;

    private SlotSet(BitSet slots) {
        this.slots = slots;
    }

    /** Returns the slot of a position, a number from 0 to 2³²-1. */
    public static int slotOf(long position) {
        return (int) (position >>> POSITION_BITS);
    }

    /** Returns the first position of a slot. */
    static long start(int slot) {
        return (long) slot << POSITION_BITS;
    }

    /** Returns the set of the given slot numbers. */
    public static SlotSet of(IntStream numbers) {
        BitSet slots = new BitSet(SLOTS);
        numbers.forEach(slots::set);
        return new SlotSet(slots);
    }

    /**
     * Converts hash ranges to slots.
     *
     * @throws IllegalArgumentException if a range is not aligned to slot boundaries
     */
    public static SlotSet of(List<HashRange> ranges) {
        BitSet slots = new BitSet(SLOTS);
        for (HashRange range : ranges) {
            if (range.start() % POSITIONS != 0 || (range.end() + 1) % POSITIONS != 0 || range.start() > range.end()
                    || range.start() < 0 || range.end() > HashRange.LAST) {
                throw new IllegalArgumentException(
                        "range " + range + " cuts a slot; expected a start that is a multiple of "
                                + POSITIONS + " and an end before another");
            }
            slots.set(slotOf(range.start()), slotOf(range.end()) + 1);
        }
        return new SlotSet(slots);
    }

    /** Converts the set to a minimal, sorted list of hash ranges. */
    public List<HashRange> ranges() {
        List<HashRange> ranges = new ArrayList<>();
        for (int from = slots.nextSetBit(0); from >= 0;) {
            int to = slots.nextClearBit(from);
            ranges.add(new HashRange(start(from), start(to) - 1));
            from = slots.nextSetBit(to);
        }
        return ranges;
    }

    /**
     * Returns a limited number of ranges that cover these slots and as few others as possible, to keep a shard selector
     * short.
     *
     * @param most the maximum number of ranges, at least 1
     */
    public List<HashRange> cover(int most) {
        List<HashRange> exact = ranges();
        if (exact.size() <= most) {
            return exact;
        }
        // Split at the widest gaps.
        List<Integer> gaps = IntStream.range(1, exact.size()).boxed()
                .sorted(Comparator.comparingLong((Integer i) -> exact.get(i - 1).end() - exact.get(i).start())
                        .thenComparing(Comparator.naturalOrder()))
                .limit(most - 1L).sorted().toList();
        List<HashRange> cover = new ArrayList<>();
        int first = 0;
        for (int next : gaps) {
            cover.add(new HashRange(exact.get(first).start(), exact.get(next - 1).end()));
            first = next;
        }
        cover.add(new HashRange(exact.get(first).start(), exact.getLast().end()));
        return cover;
    }

    /** Returns whether the set contains the slot. */
    public boolean contains(int slot) {
        return slots.get(slot);
    }

    /** Returns whether this is a superset of {@code others}. */
    public boolean containsAll(SlotSet others) {
        return others.minus(this).isEmpty();
    }

    /** Returns whether the sets have a slot in common. */
    public boolean intersects(SlotSet others) {
        return slots.intersects(others.slots);
    }

    /** Returns the union. */
    public SlotSet plus(SlotSet others) {
        BitSet sum = copy();
        sum.or(others.slots);
        return new SlotSet(sum);
    }

    /** Returns the difference. */
    public SlotSet minus(SlotSet others) {
        BitSet rest = copy();
        rest.andNot(others.slots);
        return new SlotSet(rest);
    }

    /** Returns the intersection. */
    public SlotSet and(SlotSet others) {
        BitSet both = copy();
        both.and(others.slots);
        return new SlotSet(both);
    }

    /** Returns the number of slots. */
    public int size() {
        return slots.cardinality();
    }

    public boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Calls the action for each slot, in ascending order. */
    public void forEach(IntConsumer action) {
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            action.accept(slot);
        }
    }

    /** Returns the slots in ascending order. */
    public IntStream stream() {
        return slots.stream();
    }

    private BitSet copy() {
        return (BitSet) slots.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SlotSet set && slots.equals(set.slots);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(slots.toLongArray());
    }

    @Override
    public String toString() {
        return size() + " slots " + ranges();
    }
}
