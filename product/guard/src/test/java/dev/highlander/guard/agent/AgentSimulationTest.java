package dev.highlander.guard.agent;

import static dev.highlander.guard.agent.SimulatedWorld.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.SimulatedWorld.Mistake;
import dev.highlander.guard.agent.SimulatedWorld.Store;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract of all kinds of lease, with agents and gates around them. More seeds: {@code scripts/it AgentSimulationTest -Dhighlander.seeds=10000}. */
class AgentSimulationTest {
    private static final long SEEDS = Long.getLong("highlander.seeds", 100);

    @ParameterizedTest
    @EnumSource
    void underRandomFaultsProgramsNeverOverlapEpochsRiseAndOneRunsInTheEnd(Store store) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedWorld world = disturbed(store, Mistake.NONE, seed);
            world.heal();
            world.pass(LEASE.multipliedBy(8));
            assertThat(world.violations).as("seed %d", seed).isEmpty();
            assertThat(world.running()).as("seed %d", seed).isPresent();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void theSimulationDetectsAnInjectedBug(Mistake mistake) {
        Store store = mistake == Mistake.IGNORES_THE_SHARED_STORE ? Store.ACROSS_CLUSTERS : Store.KUBERNETES;
        assertThat(LongStream.rangeClosed(1, 2000)
                .anyMatch(seed -> !disturbed(store, mistake, seed).violations.isEmpty())).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aStandbyTakesOverFromALostNodeWithinALeaseAndATenth(Store store) {
        SimulatedWorld world = settled(store);
        long lost = world.millis();
        world.running().orElseThrow().cutOff = true;
        world.pass(LEASE.multipliedBy(2));
        assertThat(world.starts).hasSize(2);
        assertThat(world.starts.getLast() - lost).isLessThanOrEqualTo(LEASE.toMillis() * 11 / 10);
    }

    @ParameterizedTest
    @EnumSource
    void anOutageOfTwoThirdsOfALeaseStopsNothing(Store store) {
        SimulatedWorld world = settled(store);
        for (int phase = 0; phase < 30; phase++) {
            world.nodes.forEach(node -> node.cutOff = true);
            world.pass(Duration.ofMillis(9500));
            world.heal();
            world.pass(Duration.ofMillis(5000 + 100L * phase));
        }
        assertThat(world.starts).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void theLeaseIsKeptThroughALongShutdownAndReleasedAfterIt(Store store) {
        SimulatedWorld world = settled(store);
        long stopped = world.millis() + LEASE.toMillis() * 4;
        world.running().orElseThrow().stop(LEASE.toMillis() * 4);
        world.pass(LEASE.multipliedBy(5));
        assertThat(world.violations).isEmpty();
        assertThat(world.starts.getLast()).isBetween(stopped, stopped + LEASE.toMillis() / 5);
    }

    @ParameterizedTest
    @EnumSource
    void aGateThatGetsNoCpuKeepsItsLease(Store store) {
        SimulatedWorld world = settled(store);
        world.running().orElseThrow().starved = true;
        world.pass(LEASE.multipliedBy(10));
        assertThat(world.starts).hasSize(1);
        assertThat(world.running()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(longs = {200, 60_000})
    void aCrashReleasesTheLeaseAndRecordsNoLostNode(long restartsInMillis) {
        SimulatedWorld world = settled(Store.KUBERNETES);
        long crashed = world.millis();
        world.running().orElseThrow().crash(restartsInMillis);
        world.pass(LEASE);
        assertThat(world.starts.getLast()).isBetween(crashed, crashed + 1500);
        LeaseRecord record = world.running().orElseThrow().record();
        assertThat(record.get(Field.CAUSE)).isEqualTo("crashed");
        assertThat(record.get(Field.LOST_NODE)).isEmpty();
    }

    @Test
    void aStopDuringAnOutageIsRecordedAsRenewalFailed() {
        SimulatedWorld world = settled(Store.KUBERNETES);
        SimulatedWorld.Node holder = world.running().orElseThrow();
        world.nodes.forEach(node -> node.cutOff = true);
        world.pass(LEASE.multipliedBy(2));
        holder.cutOff = false;
        world.pass(LEASE);
        assertThat(world.running()).contains(holder);
        assertThat(holder.record().get(Field.CAUSE)).isEqualTo("renewal-failed");
    }

    private static SimulatedWorld settled(Store store) {
        SimulatedWorld world = new SimulatedWorld(store, Mistake.NONE, 1);
        world.pass(LEASE.multipliedBy(3));
        return world;
    }

    private static SimulatedWorld disturbed(Store store, Mistake mistake, long seed) {
        SimulatedWorld world = new SimulatedWorld(store, mistake, seed);
        for (int i = 0; i < 60; i++) {
            world.disturb();
        }
        return world;
    }
}
