package dev.highlander.sharding.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks balance, minimal movement and determinism under seeded membership changes. */
class StrategyTest {
    private static final int STEPS = 60;

    /**
     * A strategy and its bounds: the largest share relative to the mean, and the excess movement as a fraction of the
     * ring.
     */
    record Promise(String name, Strategy strategy, double peak, double needless) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Promise> promises() {
        return Stream.of(new Promise("consistent-hash", new ConsistentHash(100), 1.6, 0),
                new Promise("bounded-hash 1.1", new BoundedHash(100, 1.1), 1.11, 0.002),
                new Promise("bounded-hash 1.25", new BoundedHash(100, 1.25), 1.26, 0.002),
                new Promise("round-robin", new WeightedShares(WeightedShares::equal), 1.01, 0),
                new Promise("weighted", new WeightedShares(WeightedShares::byCapacity), 1.01, 0),
                new Promise("zone-aware", new WeightedShares(WeightedShares::byZone), Double.MAX_VALUE, 0.1),
                new Promise("least-loaded", new LeastLoaded(), Double.MAX_VALUE, 0.002));
    }

    @ParameterizedTest
    @MethodSource("promises")
    void assignsEverySlotAndMovesFewAsMembersChange(Promise promise) {
        Random chance = new Random(7);
        List<Member> members = new ArrayList<>(members(3));
        Ring ring = promise.strategy().assign(Ring.EMPTY, members);
        for (int step = 0, next = 3; step < STEPS; step++) {
            boolean joins = members.size() < 2 || (members.size() < 30 && chance.nextInt(3) > 0);
            int before = members.size();
            if (joins) {
                members.add(member(next++));
            } else {
                members.remove(chance.nextInt(before));
            }
            Collections.shuffle(members, chance);
            Ring after = promise.strategy().assign(ring, members);
            assertThat(after.free().isEmpty()).as("step %s: everything is owned", step).isTrue();
            assertThat(members.stream().map(Member::name)).as("step %s", step).containsAll(after.slots().keySet());

            int largest = after.slots().values().stream().mapToInt(SlotSet::size).max().orElseThrow();
            assertThat((double) largest * members.size() / SlotSet.SLOTS).as("step %s: peak to mean", step)
                    .isLessThanOrEqualTo(promise.peak());

            int moved = ring.difference(after);
            int fewest = joins ? after.slotsOf("shard-" + (next - 1)).size() : lost(ring, members);
            assertThat((double) (moved - fewest) / SlotSet.SLOTS).as("step %s: needless moves", step)
                    .isLessThanOrEqualTo(promise.needless());
            ring = after;
        }
    }

    private static int lost(Ring ring, List<Member> members) {
        return ring.slots().entrySet().stream()
                .filter(owned -> members.stream().noneMatch(member -> member.name().equals(owned.getKey())))
                .mapToInt(owned -> owned.getValue().size()).sum();
    }

    @ParameterizedTest
    @MethodSource("promises")
    void assignmentConvergesRegardlessOfMemberOrder(Promise promise) {
        List<Member> members = new ArrayList<>(members(7));
        Ring ring = Ring.EMPTY;
        for (int i = 0; i < 3; i++) {
            ring = promise.strategy().assign(ring, members);
        }
        Collections.reverse(members);
        assertThat(promise.strategy().assign(ring, members)).isEqualTo(ring);
    }

    @Test
    void theRingIsTheSameInEveryProcess() {
        Ring ring = new ConsistentHash(100).assign(Ring.EMPTY, members(5));
        assertThat(ring.slots().entrySet().stream().map(owned -> owned.getValue().size()).toList())
                .isEqualTo(new ConsistentHash(100).assign(Ring.EMPTY, members(5)).slots().values().stream()
                        .map(SlotSet::size).toList());
        assertThat(ring.slots().values().stream().map(slots -> slots.ranges().getFirst().toString()).toList())
                .as("written down once, so that another JVM, or another version, is caught when it differs")
                .containsExactly(EXPECTED);
    }

    private static final String[] EXPECTED = {"0-12320767", "33030144-51642367", "19398656-33030143",
        "12320768-19398655", "58982400-70254591"};

    @Test
    void assignsSlotsInProportionToCapacity() {
        List<Member> members = List.of(new Member("small", 1, 0, ""), new Member("large", 2, 0, ""));
        Ring ring = new WeightedShares(WeightedShares::byCapacity).assign(Ring.EMPTY, members);
        assertThat(ring.slotsOf("large").size()).isBetween(10_922, 10_923);
    }

    @Test
    void aLostShardLeavesItsPartToItsOwnZone() {
        List<Member> all = List.of(zoned("a1", "a"), zoned("a2", "a"), zoned("b1", "b"), zoned("b2", "b"));
        Strategy strategy = new WeightedShares(WeightedShares::byZone);
        Ring before = strategy.assign(Ring.EMPTY, all);
        Ring after = strategy.assign(before, all.subList(1, 4));
        assertThat(after.slotsOf("a2").size()).isEqualTo(SlotSet.SLOTS / 2);
        assertThat(after.slotsOf("b1")).isEqualTo(before.slotsOf("b1"));
    }

    @Test
    void aBusyShardGivesALittleAtATimeAndNobodyChasesSmallDifferences() {
        Ring even = new WeightedShares(WeightedShares::equal).assign(Ring.EMPTY, members(2));
        Strategy strategy = new LeastLoaded();
        Ring same = strategy.assign(even, List.of(loaded("shard-0", 0.55), loaded("shard-1", 0.5)));
        assertThat(same).isEqualTo(even);
        Ring moved = strategy.assign(even, List.of(loaded("shard-0", 0.9), loaded("shard-1", 0.1)));
        assertThat(moved.slotsOf("shard-1").size() - even.slotsOf("shard-1").size())
                .isEqualTo((int) (LeastLoaded.PART_PER_ROUND * SlotSet.SLOTS));
    }

    @ParameterizedTest
    @ValueSource(doubles = {1, 1.05, 1.1, 1.25, 2})
    void amongAHundredBoundedShardsOneThatJoinsOrGoesMovesOnlyItsPart(double factor) {
        Strategy strategy = new BoundedHash(100, factor);
        Ring hundred = strategy.assign(Ring.EMPTY, members(100));

        assertThat(hundred.difference(strategy.assign(hundred, members(101)))).isCloseTo(SlotSet.SLOTS / 101,
                withinPercentage(10));
        assertThat(hundred.difference(strategy.assign(hundred, members(99))))
                .isCloseTo(hundred.slotsOf("shard-99").size(), withinPercentage(10));
    }

    @Test
    void aThousandShardsAreWithinATenthOfTheMean() {
        Ring ring = new BoundedHash(100, 1.1).assign(Ring.EMPTY, members(1000));
        Map<String, SlotSet> slots = ring.slots();
        assertThat(slots.values()).allMatch(some -> some.size() <= 19);
    }

    private static List<Member> members(int count) {
        return IntStream.range(0, count).mapToObj(StrategyTest::member).toList();
    }

    private static Member member(int number) {
        return new Member("shard-" + number, 1, 0.5, "zone-" + number % 3);
    }

    private static Member zoned(String name, String zone) {
        return new Member(name, 1, 0.5, zone);
    }

    private static Member loaded(String name, double load) {
        return new Member(name, 1, load, "");
    }
}
