package dev.highlander.app.controller.shards;

import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The moves that the manager's strategy would make. Pure.
 *
 * @param strategy the strategy used
 * @param before the number of eligible workers now
 * @param after their number after the change
 * @param moves the moves, largest first
 * @param peakBefore the largest share of the ring divided by the mean
 * @param peakAfter that ratio after the moves
 */
public record Plan(LoadBalanceStrategy strategy, int before, int after, List<Move> moves, double peakBefore,
        double peakAfter) {
    /**
     * A hypothetical change of the workers.
     *
     * @param added how many workers join
     * @param removed the shards whose workers leave
     */
    public record Change(int added, Set<String> removed) {
        /** No change. */
        public static final Change NONE = new Change(0, Set.of());
    }

    /**
     * Slots that would move.
     *
     * @param from their owner; empty if there is none
     * @param why the reason, for display
     */
    public record Move(String from, String to, SlotSet slots, String why) {}

    /**
     * Computes the plan.
     *
     * @param spec the config's actual or hypothetical spec
     */
    public static Plan of(Division division, ShardConfigSpec spec, Change change) {
        List<Member> present = division.members();
        List<Member> members = new ArrayList<>(
                present.stream().filter(member -> !change.removed().contains(member.name())).toList());
        Set<String> joined = join(division, members, present, change.added());
        Ring now = division.planned();
        Ring next = Strategy.of(spec).assign(now, members);
        Reasons reasons = new Reasons(division, spec, change.removed(), joined,
                present.stream().collect(Collectors.toMap(Member::name, Member::load)));
        return new Plan(spec.loadBalanceStrategy(), present.size(), members.size(), moves(now, next, reasons),
                Division.peakToMean(now, present.size()), Division.peakToMean(next, members.size()));
    }

    /** Adds idle workers like the existing ones, each in the zone that has the fewest. */
    private static Set<String> join(Division division, List<Member> members, List<Member> like, int count) {
        double capacity = like.stream().mapToDouble(Member::capacity).average().orElse(1);
        Set<String> joined = new java.util.TreeSet<>();
        for (int number = 0; joined.size() < count; number++) {
            String name = division.name() + "-" + number;
            if (division.shard(name).isEmpty()) {
                Map<String, Long> zones = members.stream()
                        .collect(Collectors.groupingBy(Member::zone, Collectors.counting()));
                String zone = zones.entrySet().stream().min(Map.Entry.<String, Long>comparingByValue()
                        .thenComparing(Map.Entry.comparingByKey())).map(Map.Entry::getKey).orElse("");
                members.add(new Member(name, capacity, 0, zone));
                joined.add(name);
            }
        }
        return joined;
    }

    private static List<Move> moves(Ring now, Ring next, Reasons reasons) {
        List<Move> moves = new ArrayList<>();
        Map<String, SlotSet> sources = new HashMap<>(now.slots());
        sources.put("", now.free());
        sources.forEach((from, slots) -> next.split(slots).forEach((to, part) -> {
            if (!to.equals(from)) {
                moves.add(new Move(from, to, part, reasons.why(from, to)));
            }
        }));
        moves.sort(Comparator.comparingInt((Move move) -> -move.slots().size()).thenComparing(Move::from)
                .thenComparing(Move::to));
        return moves;
    }

    /** How many slots would move. */
    public int moved() {
        return moves.stream().mapToInt(move -> move.slots().size()).sum();
    }

    /** Explains each move. */
    private record Reasons(Division division, ShardConfigSpec spec, Set<String> removed, Set<String> joined,
            Map<String, Double> loads) {
        String why(String from, String to) {
            if (from.isEmpty()) {
                return "it has no owner";
            }
            if (removed.contains(from)) {
                return from + " goes";
            }
            if (division.shard(from).map(ShardInstance::isDrainAsked).orElse(false)) {
                return from + " is drained";
            }
            if (!loads.containsKey(from)) {
                return from + " has no remaining worker";
            }
            if (joined.contains(to)) {
                return to + " is new";
            }
            return switch (spec.loadBalanceStrategy()) {
                case LEAST_LOADED -> String.format(Locale.ROOT, "load: %.0f %% there, %.0f %% here",
                        100 * loads.getOrDefault(from, 0.0), 100 * loads.getOrDefault(to, 0.0));
                case CONSISTENT_HASH -> "its place on the ring";
                case BOUNDED_HASH -> from + " has too much or " + to + " too little";
                case ROUND_ROBIN, WEIGHTED, ZONE_AWARE -> from + " has more than its share";
            };
        }
    }
}
