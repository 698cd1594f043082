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
 * Some slots of the ring. A slot is the smallest thing that has an owner: 2¹⁸ neighbouring positions.
 *
 * <p>So many ({@value #SLOTS}) that a thousand shards can have the same number but for a sixteenth, and so few that the ranges of a shard fit into
 * its object whatever the strategy. Immutable.
 */
public final class SlotSet {
    /** How many slots the ring has. */
    public static final int SLOTS = 1 << 14;
    /** No slot. */
    public static final SlotSet NONE = new SlotSet(new BitSet());
    /** The whole ring. */
    public static final SlotSet ALL = of(IntStream.range(0, SLOTS));

    private static final int POSITION_BITS = 18;
    private static final long POSITIONS = 1L << POSITION_BITS;

    private final BitSet slots;

    private SlotSet(BitSet slots) {
        this.slots = slots;
    }

    /** The slot of a position, a number from 0 to 2³²-1. */
    public static int slotOf(long position) {
        return (int) (position >>> POSITION_BITS);
    }

    /** The first position of a slot. */
    static long start(int slot) {
        return (long) slot << POSITION_BITS;
    }

    /** These slots. */
    public static SlotSet of(IntStream numbers) {
        BitSet slots = new BitSet(SLOTS);
        numbers.forEach(slots::set);
        return new SlotSet(slots);
    }

    /**
     * The slots of ranges.
     *
     * @throws IllegalArgumentException a range does not begin and end where slots do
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

    /** The same as the fewest ranges, in order. */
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
     * Ranges that contain all of these slots, and as few others as can be: for a server that is asked for a part of the ring and takes no
     * long questions.
     *
     * @param most how many ranges there may be, at least 1
     */
    public List<HashRange> cover(int most) {
        List<HashRange> exact = ranges();
        if (exact.size() <= most) {
            return exact;
        }
        // The widest gaps are worth a range of their own.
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

    /** Whether a slot is among these. */
    public boolean contains(int slot) {
        return slots.get(slot);
    }

    /** Whether all of those are among these. */
    public boolean containsAll(SlotSet others) {
        return others.minus(this).isEmpty();
    }

    /** Whether any of those is among these. */
    public boolean intersects(SlotSet others) {
        return slots.intersects(others.slots);
    }

    /** These and those. */
    public SlotSet plus(SlotSet others) {
        BitSet sum = copy();
        sum.or(others.slots);
        return new SlotSet(sum);
    }

    /** These without those. */
    public SlotSet minus(SlotSet others) {
        BitSet rest = copy();
        rest.andNot(others.slots);
        return new SlotSet(rest);
    }

    /** What is in both. */
    public SlotSet and(SlotSet others) {
        BitSet both = copy();
        both.and(others.slots);
        return new SlotSet(both);
    }

    /** How many. */
    public int size() {
        return slots.cardinality();
    }

    /** Whether there is none. */
    public boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Shows each, in order. */
    public void forEach(IntConsumer action) {
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            action.accept(slot);
        }
    }

    /** Each, in order. */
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
