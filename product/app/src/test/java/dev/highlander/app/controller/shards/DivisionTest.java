package dev.highlander.app.controller.shards;

import static dev.highlander.app.controller.shards.Sample.config;
import static dev.highlander.app.controller.shards.Sample.drained;
import static dev.highlander.app.controller.shards.Sample.shard;
import static dev.highlander.app.controller.shards.Sample.slots;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.model.DivisionView;
import dev.highlander.console.model.DivisionView.Span;
import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec.Arriving;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.SlotSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DivisionTest {
    private static final ShardConfig EVEN = config("{\"loadBalanceStrategy\":\"round-robin\"}");

    private static Division halves() {
        return new Division(EVEN, List.of(shard("demo-0", 1_000_001, slots(0, 8191)),
                shard("demo-1", 1_000_002, slots(8192, 16383))));
    }

    private static ShardConfigSpec spec(Division division) {
        return division.spec().orElseThrow();
    }

    @Test
    void shardNamesSortByTheirNumericSuffix() {
        Division division = new Division(EVEN, List.of(shard("demo-10", 1, SlotSet.NONE),
                shard("demo-9", 1, SlotSet.NONE), shard("a", 1, SlotSet.NONE)));
        assertThat(division.shards()).extracting(shard -> shard.getMetadata().getName()).containsExactly("a", "demo-9",
                "demo-10");
    }

    @Test
    void aSlotThatTwoShardsListBelongsToTheHigherEpoch() {
        Division torn = new Division(EVEN, List.of(shard("demo-0", 1_000_001, SlotSet.ALL),
                shard("demo-1", 1_000_005, slots(0, 99))));
        assertThat(torn.held("demo-0").size()).isEqualTo(SlotSet.SLOTS - 100);
        assertThat(torn.owned().shardOf(5)).contains("demo-1");
    }

    @Test
    void thePlannedRingIncludesPendingMoves() {
        ShardInstance from = shard("demo-0", 1_000_003, "token-demo-0", slots(100, 16383),
                List.of(new Leaving("demo-1", 1_000_003, "", slots(0, 99).ranges())), List.of());
        ShardInstance to = shard("demo-1", 1_000_004, "token-demo-1", SlotSet.NONE, List.of(),
                List.of(new Arriving("demo-0", 1_000_004, slots(100, 199).ranges())));
        Division division = new Division(EVEN, List.of(from, to));
        assertThat(division.planned().slotsOf("demo-1")).isEqualTo(slots(0, 199));
        DivisionView view = DivisionViews.view(division);
        assertThat(view.unowned()).isEqualTo(100);
        assertThat(view.moves()).extracting(DivisionView.Move::step).containsExactlyInAnyOrder("preparation",
                "transfer");
        assertThat(view.moves().getFirst().slots()).containsExactly(new Span(0, 99));
    }

    @Test
    void aShardThatIsDrainedOrHasNoWorkerIsNotAMember() {
        Division division = new Division(EVEN, List.of(drained(shard("demo-0", 1, SlotSet.NONE)),
                shard("demo-1", 1, "", SlotSet.NONE, List.of(), List.of()), shard("demo-2", 1, SlotSet.ALL)));
        assertThat(division.members()).extracting(Member::name).containsExactly("demo-2");
        assertThat(DivisionViews.view(division).shards()).extracting(DivisionView.Shard::state)
                .containsExactly("Drained", "Vacant", "Running");
    }

    @Test
    void aPlanForANewWorkerTakesFromAllAndSaysWhy() {
        Plan plan = Plan.of(halves(), spec(halves()), new Plan.Change(2, Set.of()));
        assertThat(plan.moves()).extracting(Plan.Move::to).containsOnly("demo-2", "demo-3");
        assertThat(plan.moves()).extracting(Plan.Move::why).contains("demo-2 is new", "demo-3 is new");
        assertThat(plan.moved()).isEqualTo(SlotSet.SLOTS / 2);
        assertThat(plan.after()).isEqualTo(4);
        assertThat(plan.peakAfter()).isEqualTo(1);
    }

    @Test
    void aPlanForARemovedWorkerMovesItsSlots() {
        Plan plan = Plan.of(halves(), spec(halves()), new Plan.Change(0, Set.of("demo-0")));
        assertThat(plan.moves()).singleElement()
                .isEqualTo(new Plan.Move("demo-0", "demo-1", slots(0, 8191), "demo-0 goes"));
    }

    @Test
    void aPlanForABalancedRingHasNoMoves() {
        assertThat(Plan.of(halves(), spec(halves()), Plan.Change.NONE).moves()).isEmpty();
        assertThat(Plan.of(halves(), spec(halves()), Plan.Change.NONE).strategy())
                .isEqualTo(LoadBalanceStrategy.ROUND_ROBIN);
    }

    @Test
    void aKeyIsExplained() {
        Explanation explanation = Explanation.of(halves(), 5L << 18);
        assertThat(explanation.owner()).isEqualTo("demo-0");
        assertThat(explanation.slot()).isEqualTo(5);
        assertThat(explanation.lease()).isEqualTo("shard.io/u-1/5");
        assertThat(explanation.epoch()).isEqualTo(1_000_001);
        assertThat(explanation.why()).singleElement().asString().startsWith("round-robin: it was assigned to demo-0");
    }

    @Test
    void aMovingKeyHasNoOwnerAndItsExplanationSaysWhy() {
        ShardInstance from = shard("demo-0", 1_000_003, "token-demo-0", slots(100, 16383),
                List.of(new Leaving("demo-1", 1_000_009, "2026-03-14T12:00:00Z", slots(0, 99).ranges())), List.of());
        Division division = new Division(EVEN, List.of(from, shard("demo-1", 1_000_002, SlotSet.NONE)));
        Explanation explanation = Explanation.of(division, 0);
        assertThat(explanation.owner()).isEmpty();
        assertThat(explanation.why()).singleElement().asString()
                .contains("while it moves from demo-0 to demo-1", "demo-0 has not released it");
    }

    @Test
    void anInvalidConfigReportsItsError() {
        Division division = new Division(config("{\"minShards\":5,\"maxShards\":2}"), List.of());
        assertThat(division.spec()).isEmpty();
        assertThat(DivisionViews.view(division).state()).isEqualTo("Refused");
        assertThat(DivisionViews.view(division).trouble()).contains("minShards", "maxShards");
    }
}
