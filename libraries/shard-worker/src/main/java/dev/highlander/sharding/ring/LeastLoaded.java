package dev.highlander.sharding.ring;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Moves slots gradually from the most to the least loaded shards. A round moves at most {@value #PART_PER_ROUND} of the
 * ring, as in Google's Slicer (Adya et al., 2016), and nothing if loads differ by less than {@value #TOLERANCE}. When
 * workers join or leave, only their shares move, so the balance of earlier rounds is preserved. The loads must have
 * been measured on the given ring.
 */
record LeastLoaded() implements Strategy {
    /** The largest fraction of the ring that one rebalancing round moves. */
    static final double PART_PER_ROUND = 0.09;
    /** The tolerated difference between the highest and lowest load. */
    static final double TOLERANCE = 0.1;

    @Override
    public Ring assign(Ring present, List<Member> members) {
        if (members.isEmpty()) {
            return Ring.EMPTY;
        }
        List<Member> sorted = members.stream().sorted(Comparator.comparing(Member::name)).toList();
        Map<String, SlotSet> had = present.slots();
        int[] counts = sorted.stream().mapToInt(member -> had.getOrDefault(member.name(), SlotSet.NONE).size())
                .toArray();
        double busiest = sorted.stream().mapToDouble(Member::load).max().orElseThrow();
        double idlest = sorted.stream().mapToDouble(Member::load).min().orElseThrow();
        if (IntStream.of(counts).sum() < SlotSet.SLOTS || IntStream.of(counts).anyMatch(count -> count == 0)) {
            return new WeightedShares(ignored -> regrouped(sorted, counts)).assign(present, sorted);
        }
        if (busiest - idlest >= TOLERANCE) {
            int[] wanted = wanted(sorted, counts);
            int given = give(sorted, wanted, counts);
            take(wanted, counts, given);
        }
        Map<String, Integer> result = new TreeMap<>();
        for (int i = 0; i < counts.length; i++) {
            result.put(sorted.get(i).name(), counts[i]);
        }
        return WeightedShares.deal(present, result);
    }

    /**
     * Returns the shares after a membership change. New members get slots in proportion to capacity. The others absorb
     * the change without widening the differences between their loads.
     */
    private static Map<String, Double> regrouped(List<Member> members, int[] counts) {
        double settled = IntStream.range(0, counts.length).filter(i -> counts[i] > 0)
                .mapToDouble(i -> members.get(i).capacity()).sum();
        int held = IntStream.of(counts).sum();
        double slotsPerCapacity = SlotSet.SLOTS / members.stream().mapToDouble(Member::capacity).sum();
        double spare = settled * slotsPerCapacity - held;
        Map<String, Double> shares = new TreeMap<>();
        for (int i = 0; i < counts.length; i++) {
            Member member = members.get(i);
            if (counts[i] == 0) {
                shares.put(member.name(), member.capacity() * slotsPerCapacity);
            } else {
                double part = spare > 0 ? member.capacity() / settled : (double) counts[i] / held;
                shares.put(member.name(), counts[i] + spare * part);
            }
        }
        return shares;
    }

    /**
     * Returns the slot count that would give each member the mean load, at its current load per slot. The minimum is
     * one, because a member without slots counts as new.
     */
    private static int[] wanted(List<Member> members, int[] counts) {
        double capacity = members.stream().mapToDouble(Member::capacity).sum();
        double mean = members.stream().mapToDouble(member -> member.load() * member.capacity()).sum() / capacity;
        int[] wanted = new int[counts.length];
        for (int i = 0; i < counts.length; i++) {
            Member member = members.get(i);
            wanted[i] = member.load() > 0
                    ? Math.clamp(Math.round(counts[i] * mean / member.load()), 1, SlotSet.SLOTS)
                    : SlotSet.SLOTS;
        }
        return wanted;
    }

    /** Removes surplus slots, busiest member first, up to the round's limit. Returns how many it removed. */
    private static int give(List<Member> members, int[] wanted, int[] counts) {
        int most = (int) (PART_PER_ROUND * SlotSet.SLOTS);
        int given = 0;
        for (int i : IntStream.range(0, counts.length).boxed()
                .sorted(Comparator.comparingDouble((Integer i) -> -members.get(i).load())).toList()) {
            int surplus = Math.clamp(counts[i] - wanted[i], 0, most - given);
            counts[i] -= surplus;
            given += surplus;
        }
        return given;
    }

    /** Distributes slots in proportion to each member's deficit, and any remainder round-robin. */
    private static void take(int[] wanted, int[] counts, int slots) {
        int[] lacks = IntStream.range(0, counts.length).map(i -> Math.max(0, wanted[i] - counts[i])).toArray();
        long all = IntStream.of(lacks).asLongStream().sum();
        int left = slots;
        for (int i = 0; all > 0 && i < counts.length; i++) {
            int part = (int) Math.min(left, (long) slots * lacks[i] / all);
            counts[i] += part;
            left -= part;
        }
        for (int i = 0; left > 0; i++, left--) {
            counts[i % counts.length]++;
        }
    }
}
