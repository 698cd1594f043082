package dev.highlander.sharding.ring;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Assigns slots in proportion to weights, with the fewest moves: members release only their surplus, and no member both
 * loses and gains slots.
 *
 * @param shares returns a positive weight for each member's name; only the ratios matter
 */
record WeightedShares(Function<List<Member>, Map<String, Double>> shares) implements Strategy {
    /** Weights all members equally. */
    static Map<String, Double> equal(List<Member> members) {
        return members.stream().collect(Collectors.toMap(Member::name, ignored -> 1.0));
    }

    /** Weights members by capacity. */
    static Map<String, Double> byCapacity(List<Member> members) {
        return members.stream().collect(Collectors.toMap(Member::name, Member::capacity));
    }

    /** Weights zones equally, and members within a zone by capacity, so a leaving shard's slots stay in its zone. */
    static Map<String, Double> byZone(List<Member> members) {
        Map<String, Double> zones = members.stream()
                .collect(Collectors.groupingBy(Member::zone, Collectors.summingDouble(Member::capacity)));
        return members.stream()
                .collect(Collectors.toMap(Member::name,
                        member -> member.capacity() / zones.getOrDefault(member.zone(), 1.0)));
    }

    @Override
    public Ring assign(Ring present, List<Member> members) {
        return members.isEmpty() ? Ring.EMPTY : deal(present, counts(shares.apply(members), present));
    }

    /**
     * Converts weights to slot counts that add up to the whole ring. The rounding remainder goes first to the members
     * with the largest surplus.
     */
    private static Map<String, Integer> counts(Map<String, Double> shares, Ring present) {
        double sum = shares.values().stream().mapToDouble(Double::doubleValue).sum();
        Map<String, Integer> counts = new TreeMap<>();
        shares.forEach((name, share) -> counts.put(name, (int) (share / sum * SlotSet.SLOTS)));
        Map<String, SlotSet> had = present.slots();
        int left = SlotSet.SLOTS - counts.values().stream().mapToInt(Integer::intValue).sum();
        counts.keySet().stream()
                .sorted(Comparator.comparingInt(
                        (String name) -> counts.getOrDefault(name, 0) - had.getOrDefault(name, SlotSet.NONE).size())
                        .thenComparing(Comparator.naturalOrder()))
                .limit(left).toList()
                .forEach(name -> counts.merge(name, 1, Integer::sum));
        return counts;
    }

    /**
     * Returns the ring with the given slot counts that needs the fewest moves.
     *
     * @param counts the slots per member, which must add up to the whole ring
     */
    static Ring deal(Ring present, Map<String, Integer> counts) {
        List<String> names = counts.keySet().stream().sorted().toList();
        Ring.Builder ring = new Ring.Builder(names);
        int[] room = names.stream().mapToInt(name -> counts.getOrDefault(name, 0)).toArray();
        BitSet pool = new BitSet(SlotSet.SLOTS);
        pool.set(0, SlotSet.SLOTS);
        Map<String, SlotSet> had = present.slots();
        for (int member = 0; member < room.length; member++) {
            for (int slot : had.getOrDefault(names.get(member), SlotSet.NONE).stream().limit(room[member]).toArray()) {
                ring.give(slot, member);
                pool.clear(slot);
                room[member]--;
            }
        }
        // Keep adjacent slots together: fewer ranges make smaller ShardInstances and cheaper watches.
        int next = 0;
        for (int member = 0; member < room.length; member++) {
            for (; room[member] > 0; room[member]--) {
                next = pool.nextSetBit(next);
                ring.give(next++, member);
            }
        }
        return ring.build();
    }
}
