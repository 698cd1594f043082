package dev.highlander.sharding.ring;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Says how much each member is to have, and moves no more slots than that takes: who has too many gives the surplus away, and nobody who gives
 * also gets.
 *
 * @param shares a number for each member by name, above 0; only their ratio matters
 */
record Shares(Function<List<Member>, Map<String, Double>> shares) implements Strategy {
    /** The same for all. */
    static Map<String, Double> equal(List<Member> members) {
        return members.stream().collect(Collectors.toMap(Member::name, ignored -> 1.0));
    }

    /** As much as each can do. */
    static Map<String, Double> byCapacity(List<Member> members) {
        return members.stream().collect(Collectors.toMap(Member::name, Member::capacity));
    }

    /** The same for each zone, and in it by what each can do: so a shard that goes leaves its part to its own zone. */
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

    /** Whole numbers in the ratio of the shares that add up to all slots; what rounding leaves goes first to who has the most already. */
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
     * The ring in which each member has so many slots, reached with the fewest moves.
     *
     * @param counts for each member; all slots together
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
        // Neighbouring slots to one member: the fewer ranges, the smaller the objects and the cheaper the watches.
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
