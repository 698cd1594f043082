package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.PartialRelease;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.sharding.health.Health;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manager's three safety rules, one turn at a time. Shard {@code a} has had all slots, and {@code b} is ready for them. */
class OrchestratorTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final long EPOCH = Epochs.PER_TERM + 10;
    private static final List<HashRange> ALL = SlotSet.ALL.ranges();

    private final Stored a = new Stored("a");
    private final Stored b = new Stored("b");
    private final List<Stored> shards = new ArrayList<>(List.of(a, b));
    private long term = 1;
    private boolean unownedAreFree = true;

    @Test
    void aMoveIsPreparedThenReleasedAndOnlyThenAssigned() {
        a.assign(ALL);
        a.unwanted = true;
        settle();
        assertThat(a.owned()).as("before b is prepared").isEqualTo(SlotSet.ALL);

        b.status.put("epoch", b.spec.epoch());
        settle();
        assertThat(a.owned().plus(b.owned())).as("before a has released them").isEqualTo(SlotSet.NONE);

        a.status.put("epoch", a.spec.epoch());
        turn();
        assertThat(b.owned()).isEqualTo(SlotSet.ALL);
        assertThat(a.spec.leaving()).as("the write to b may have failed").isNotEmpty();
        settle();
        assertThat(shards).map(Stored::view).noneMatch(Shard::isMoving);
    }

    @Test
    void aBusySlotStaysBehind() {
        SlotSet busy = SlotSet.of(IntStream.of(7));
        a.leave(EPOCH);
        a.status.put("release", new PartialRelease(EPOCH, busy.ranges()));
        settle();

        assertThat(b.owned()).isEqualTo(SlotSet.ALL.minus(busy));
    }

    @Test
    void aReportOnAnEarlierMoveOrOfAnotherProcessReleasesNothing() {
        a.leave(EPOCH);
        a.status.put("release", new PartialRelease(EPOCH - 1, List.of()));
        settle();
        a.status.putAll(Map.of("epoch", EPOCH, "holder", process("earlier", "pod-a", State.Acting)));
        settle();

        assertThat(b.owned()).isEqualTo(SlotSet.NONE);
    }

    @Test
    void anOldReleaseDoesNotFreeSlotsThatAreLeavingTheirNextOwner() {
        Stored next = new Stored("next");
        shards.add(next);
        a.leave(EPOCH - 5);
        next.leave(EPOCH);
        settle();

        assertThat(b.owned()).isEqualTo(SlotSet.NONE);
    }

    @Test
    void slotsThatAreNotReleasedInTimeGoBackAndNotOn() {
        a.leave(EPOCH);
        a.overdue = Set.of(EPOCH);
        settle();

        assertThat(a.owned()).isEqualTo(SlotSet.ALL);
        assertThat(a.spec.leaving()).isEmpty();
    }

    @Test
    void theSlotsOfADeletedShardWaitUntilItsWorkerHasStopped() {
        shards.remove(a);
        unownedAreFree = false;
        settle();
        assertThat(b.owned()).isEqualTo(SlotSet.NONE);

        unownedAreFree = true;
        settle();
        assertThat(b.owned()).isEqualTo(SlotSet.ALL);
    }

    @ParameterizedTest
    @CsvSource({"ALIVE, Acting, pod-x, a", "SUSPECT, Stopping, pod-x, a", "LAPSED, Acting, pod-x, new",
        "GONE, Acting, pod-x, new",
        "ALIVE, Ended, pod-x, new", "ALIVE, Acting, pod-a, new"})
    void aHolderIsReplacedOnlyWhenItHasCertainlyStopped(Health health, State state, String candidatesPod,
            String holder) {
        a.assign(ALL);
        a.health = health;
        a.status.putAll(Map.of("holder", process("a", "pod-a", state), "candidate",
                process("new", candidatesPod, State.Acting)));
        turn();

        assertThat(a.spec.holder()).isEqualTo(holder);
    }

    @Test
    void aHoldersOwnCandidacyIsNoSignOfARestart() {
        a.status.put("candidate", process("a", "pod-a", State.Acting));
        settle();

        assertThat(a.spec.holder()).isEqualTo("a");
    }

    @Test
    void aNewManagerWritesToEveryShardBeforeItMovesTheSlotsOfADeadWorker() {
        a.assign(ALL);
        a.health = Health.LAPSED;
        term = 2;
        turn();
        assertThat(shards).map(shard -> Epochs.term(shard.spec.epoch())).containsOnly(2L);
        assertThat(a.spec.holder()).isEqualTo("a");

        settle();
        assertThat(b.owned()).isEqualTo(SlotSet.ALL);
        assertThat(b.spec.recovering()).isEqualTo(ALL);
    }

    @Test
    void aTermNeverUsesAnEpochOfTheNext() {
        assertThatThrownBy(new Epochs(1, 2 * Epochs.PER_TERM - 1)::next).isInstanceOf(IllegalStateException.class);
    }

    private void settle() {
        for (int turns = 0; turn(); turns++) {
            assertThat(turns).as("turns without coming to rest").isLessThan(10);
        }
    }

    /** Stores one turn's writes, and returns whether there were any. */
    private boolean turn() {
        ShardConfig config = new ShardConfig();
        config.setSpec(JSON.createObjectNode());
        ShardConfigSpec spec = config.read(new Problems()).orElseThrow();
        long lastEpoch = shards.stream().mapToLong(shard -> shard.spec.epoch()).max().orElseThrow();
        Turn turn = Orchestrator.next(new Situation(spec, Strategy.of(spec), term, lastEpoch,
                shards.stream().map(Stored::view).toList(), unownedAreFree, Instant.EPOCH));
        for (Turn.Write write : turn.writes()) {
            assertThat(write.spec().epoch()).isGreaterThan(lastEpoch);
            shards.stream().filter(shard -> shard.spec.shardId().equals(write.shard()))
                    .forEach(shard -> shard.spec = write.spec());
        }
        assertThat(a.owned().and(b.owned())).as("slots with two owners").isEqualTo(SlotSet.NONE);
        return !turn.writes().isEmpty();
    }

    private static WorkerProcess process(String token, String pod, State state) {
        return new WorkerProcess(token, pod, pod, "", state);
    }

    /** A shard whose holder has its name as the token, and has yet to respond to the spec of {@link #EPOCH}. */
    private static final class Stored {
        final Map<String, Object> status = new HashMap<>();
        ShardInstanceSpec spec;
        Health health = Health.ALIVE;
        boolean unwanted;
        Set<Long> overdue = Set.of();

        Stored(String name) {
            spec = new ShardInstanceSpec(name, "keys", EPOCH, name, null, List.of(), List.of(), List.of());
            status.putAll(Map.of("epoch", EPOCH - 1, "holder", process(name, "pod-" + name, State.Acting)));
        }

        void assign(List<HashRange> ranges, Leaving... leaving) {
            spec = new ShardInstanceSpec(spec.shardId(), "keys", EPOCH, spec.holder(), null, ranges, List.of(leaving),
                    List.of());
        }

        void leave(long since) {
            unwanted = true;
            assign(List.of(), new Leaving("b", since, "", ALL));
        }

        SlotSet owned() {
            return SlotSet.of(spec.hashRanges());
        }

        Shard view() {
            return new Shard(spec, JSON.convertValue(status, ShardInstanceStatus.class), health, unwanted, overdue);
        }
    }
}
