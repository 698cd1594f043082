package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.CURRENT;
import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.NO_WITNESSES;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A holder with witnesses rarely writes its Lease, and nobody takes that for trouble. */
class HeartbeatTest {
    private static final Duration INTERVAL = TOLERANCE.dividedBy(4);

    private final World world = new World(Mistake.NONE, 1);

    @AfterEach
    void neverTwo() {
        assertThat(world.violations).isEmpty();
    }

    @Test
    void aHolderAndItsStandbyMakeOneRequestEachInAQuarterOfTheTolerance() {
        SimulatedPod holder = world.pod(CURRENT);
        SimulatedPod standby = world.pod(CURRENT);
        world.passUntilWritten();
        world.pass(Duration.ofSeconds(1));
        holder.requests = 0;
        standby.requests = 0;

        world.pass(INTERVAL.multipliedBy(10));

        assertThat(world.record().writeInterval()).isEqualTo(INTERVAL);
        assertThat(holder.requests).isBetween(9, 10);
        assertThat(standby.requests).isEqualTo(holder.requests);
        assertThat(standby.asked).doesNotContain(Request.Kind.CLEAR);
        assertThat(world.stops).isEmpty();
    }

    @Test
    void heartbeatsToWhichAllWitnessesRespondReplaceThePings() {
        SimulatedPod holder = world.pod(CURRENT);
        world.controller(true);
        world.passUntilWritten();
        world.pass(LEASE.dividedBy(3));
        holder.asked.clear();
        world.pass(LEASE);
        assertThat(holder.asked).containsExactly(Request.Kind.VOUCH);
    }

    @Test
    void aHolderWhoseHeartbeatFailsWritesAtOnce() {
        SimulatedPod holder = world.pod(CURRENT);
        Host witness = world.controller(true);
        world.passUntilWritten();
        witness.frozen = true;
        assertThat(writes(holder, LEASE.dividedBy(5))).hasSize(1);
        world.pass(TOLERANCE);
        assertThat(world.stops).isEmpty();
    }

    @Test
    void aHolderWithoutItsWatchLearnsOfASwitchoverFromItsWitnesses() {
        SimulatedPod holder = world.pod(CURRENT);
        SimulatedPod standby = world.pod(CURRENT);
        holder.watches = false;
        world.passUntilWritten();
        world.lease.edit(Field.SWITCHOVER, standby.name);
        world.pass(LEASE.dividedBy(4));
        assertThat(standby.runs()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProgramThatIsNotReadyIsLeftAloneWhetherOrNotTheStandbyHearsIt(boolean hears) {
        SimulatedPod holder = world.pod(CURRENT);
        world.controller(true);
        SimulatedPod standby = world.pod(hears ? CURRENT : NO_WITNESSES);
        holder.outOfService = true;
        world.pass(TOLERANCE);
        assertThat(world.stops).isEmpty();
        assertThat(standby.log).isEmpty();
    }

    @Test
    void theGapOfAFailoverCountsFromTheLastHeartbeat() {
        SimulatedPod holder = world.pod(CURRENT);
        SimulatedPod standby = world.pod(CURRENT);
        world.passUntilWritten();
        world.pass(INTERVAL.minusSeconds(5));
        world.isolate(holder);
        world.pass(LEASE.plusSeconds(1));
        assertThat(standby.runs()).isTrue();
        assertThat(Duration.ofMillis(world.record().number(Field.GAP_MILLIS))).isBetween(LEASE.minusMillis(200),
                LEASE.plusSeconds(1));
    }

    @Test
    void aForcedFailoverOfAHolderThatLivesStartsNoSecondCopy() {
        SimulatedPod holder = world.pod(CURRENT);
        world.controller(false);
        SimulatedPod taker = world.pod(NO_WITNESSES);
        world.passUntilWritten();
        world.pass(LEASE.multipliedBy(2));
        holder.noApi = true;
        world.lease.edit(Field.FORCE_FAILOVER, world.record().get(Field.EPOCH));
        world.pass(LEASE.multipliedBy(2));
        assertThat(world.running()).containsExactly(taker);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseThatCannotBeWrittenGoesThroughAStandbyOrTheLeader(boolean standby) {
        SimulatedPod holder = world.pod(CURRENT);
        world.controller(!standby);
        SimulatedPod taker = world.pod(standby ? CURRENT : NO_WITNESSES);
        holder.noApi = true;
        holder.exit(Duration.ZERO, State.DONE);
        world.pass(LEASE.dividedBy(4));
        assertThat(taker.runs()).isTrue();
        assertThat(world.record().get(Field.CAUSE)).isEqualTo("released");
    }

    @Test
    void workThatIsCompletedInAnOutageIsNotRepeatedAlthoughItsNodeIsLost() {
        world.work = "backup";
        SimulatedPod holder = world.pod(CURRENT);
        world.pod(CURRENT);
        world.apiDown = true;
        holder.exit(Duration.ZERO, State.COMPLETED);
        world.pass(Duration.ofMillis(500));
        holder.terminate();
        world.pass(LEASE);
        world.apiDown = false;
        world.pass(TOLERANCE);
        assertThat(world.record().get(Field.COMPLETED)).isEqualTo("backup");
        assertThat(world.starts).hasSize(1);
    }

    @Test
    void aWitnessRejectsAReleaseWithAValueReadFromTheLease() {
        world.pod(CURRENT);
        SimulatedPod standby = world.pod(CURRENT);
        WitnessedLease lease = new WitnessedLease(world.record());
        String key = lease.terms().orElseThrow().key();
        for (String guess : (key + "," + world.record().get(Field.RELEASE_HASHES)).split(",", -1)) {
            assertThat(standby.ask(lease.offers(),
                    new Network.Question(Request.Kind.RELEASE, World.NAME, key, 0, 0, _ -> false, Optional.of(guess),
                            0),
                    LEASE).values()).containsExactly(false);
        }
        world.pass(LEASE);
        assertThat(world.starts).hasSize(1);
    }

    private List<LeaseRecord> writes(SimulatedPod holder, Duration span) {
        List<LeaseRecord> written = new ArrayList<>();
        holder.afterWrite = written::add;
        world.pass(span);
        return List.copyOf(written);
    }
}
