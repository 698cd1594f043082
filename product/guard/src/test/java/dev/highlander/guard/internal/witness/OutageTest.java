package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.CURRENT;
import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.NO_WITNESSES;
import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.RELEASED;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the program runs on, and how soon it fails over. */
class OutageTest {
    private static final Duration A_WHILE = LEASE.multipliedBy(3);

    private final World world = new World(Mistake.NONE, 1);
    private final SimulatedPod holder = world.pod(CURRENT);

    @AfterEach
    void neverTwo() {
        assertThat(world.violations).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void aStandbyOrAControllerKeepsTheProgramRunning(boolean standby, boolean requestsHang) {
        Host witness = standby ? world.pod(CURRENT) : world.controller(true);
        assertThat(world.witnesses()).containsExactly(witness.name);
        holder.hangs = requestsHang;
        world.passUntilWritten();
        outage(TOLERANCE.multipliedBy(8).dividedBy(10));
        assertThat(world.stops).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600, 1200, 1800})
    void aNewHolderIsProtectedWithinHalfASecondOfItsStart(int phaseMillis) {
        SimulatedPod standby = world.pod(CURRENT);
        world.controller(true);
        standby.watches = true;
        world.pass(Duration.ofMillis(phaseMillis));
        world.lease.edit(Field.SWITCHOVER, standby.name);
        passUntil(standby::runs);
        world.pass(Duration.ofMillis(500));
        world.stops.clear();

        outage(A_WHILE);
        assertThat(world.stops).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600, 1200, 1800})
    void aHolderIsProtectedWithinHalfASecondOfItsFirstOffer(int phaseMillis) {
        holder.watches = true;
        world.pass(Duration.ofMillis(phaseMillis));
        world.add(new SimulatedController(world, "controller", 1, true));
        passUntil(() -> !new WitnessedLease(world.record()).offers().isEmpty());
        world.pass(Duration.ofMillis(500));

        outage(A_WHILE);
        assertThat(world.stops).isEmpty();
    }

    @Test
    void anOfferThatCannotBeReachedCausesNoFurtherWrites() {
        holder.watches = true;
        holder.side = "behind a network policy";
        world.controller(true);
        List<LeaseRecord> written = new ArrayList<>();
        holder.afterWrite = written::add;
        world.pass(LEASE);
        assertThat(world.witnesses()).isEmpty();
        assertThat(written).as("one renewal in each sixth of the lease").hasSizeBetween(5, 6);
    }

    @Test
    void theProgramStopsBeforeTheToleranceEnds() {
        world.controller(true);
        world.passUntilWritten();
        long began = world.millis();
        outage(TOLERANCE.plus(LEASE));
        assertThat(world.stops.getFirst() - began).isBetween(TOLERANCE.toMillis() * 9 / 10, TOLERANCE.toMillis());
        assertThat(holder.runs()).isTrue();
    }

    @Test
    void withoutWitnessesAnIsolatedHolderFailsOverWithinALeaseAndATenth() {
        assertThat(world.record().duration()).isEqualTo(LEASE);
        world.pod(NO_WITNESSES);
        assertThat(world.witnesses()).isEmpty();
        assertThat(failoverAfter(() -> world.isolate(holder))).isLessThan(LEASE.multipliedBy(11).dividedBy(10));
    }

    @Test
    void aLostNodeFailsOverWithinALeaseAndATenth() {
        world.pod(CURRENT);
        world.controller(true);
        assertThat(world.witnesses()).hasSize(2);
        assertThat(failoverAfter(() -> world.isolate(holder))).isLessThan(LEASE.multipliedBy(11).dividedBy(10));
    }

    @Test
    void anAgentThatRestartsDuringTheOutageGoesOn() {
        world.controller(true);
        world.apiDown = true;
        world.pass(A_WHILE);
        holder.restart();
        outage(A_WHILE);
        assertThat(world.stops).isEmpty();
    }

    @Test
    void aWitnessThatIsLostDuringTheOutageStopsTheProgramAndNobodyCountsTheOutageAsExpiry() {
        SimulatedPod standby = world.pod(CURRENT);
        Host leader = world.controller(true);
        world.apiDown = true;
        world.pass(A_WHILE);
        leader.restart();
        holder.noApi = true;
        world.pass(A_WHILE);
        assertThat(world.running()).isEmpty();

        world.apiDown = false;
        world.pass(LEASE.dividedBy(2));
        holder.noApi = false;
        world.pass(LEASE);
        assertThat(holder.runs() || standby.runs()).isTrue();
        assertThat(world.record().get(Field.CAUSE)).isEqualTo("renewal-failed");
        assertThat(world.record().get(Field.LOST_NODE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void losingOneOfThreeWitnessesTogetherWithTheApiServerStopsNothing(int lost) {
        threeControllers().get(lost).frozen = true;
        world.apiDown = true;
        world.pass(A_WHILE);
        holder.restart();
        outage(TOLERANCE.dividedBy(2));
        assertThat(world.stops).isEmpty();
    }

    @Test
    void aNodeThatIsLostWithOneOfThreeWitnessesFailsOverWithinALeaseAndATenth() {
        Host lost = threeControllers().getLast();
        world.pod(NO_WITNESSES);
        assertThat(failoverAfter(() -> world.isolate(holder, lost))).isLessThan(LEASE.multipliedBy(11).dividedBy(10));
    }

    @Test
    void aDamagedListOfThreeIsWaitedOut() {
        threeControllers();
        world.pod(NO_WITNESSES);
        world.passUntilWritten();
        assertThat(failoverAfter(() -> {
            world.isolate(holder);
            world.lease.edit(Field.WITNESS_QUORUM,
                    world.record().get(Field.WITNESS_QUORUM).replaceFirst(",1,", ",port,"));
        })).isGreaterThan(TOLERANCE.minus(LEASE));
    }

    @Test
    void aRollingUpdateOfTheControllersChangesTheListWithoutAStop() {
        Host old = world.controller(false);
        Host next = world.controller(true);
        old.frozen = true;
        world.pass(LEASE);
        assertThat(world.witnesses()).containsExactly(next.name);
        outage(A_WHILE);
        assertThat(world.stops).isEmpty();

        world.pass(LEASE.multipliedBy(10));
        assertThat(new WitnessedLease(world.record()).offers()).extracting(Witness::name).containsExactly(next.name);
    }

    @Test
    void aWitnessThatCannotBeReachedIsNotListed() {
        holder.side = "behind a NetworkPolicy";
        world.controller(true);
        assertThat(new WitnessedLease(world.record()).candidates()).hasSize(1);
        assertThat(world.witnesses()).isEmpty();
        assertThat(world.record().duration()).isEqualTo(LEASE);
    }

    @Test
    void aWitnessClearsNoEarlierVersionThanItHasSeen() {
        world.controller(false);
        LeaseRecord snapshot = world.record();
        world.passUntilWritten();
        world.pass(LEASE);
        holder.frozen = true;
        world.lease.restore(snapshot, snapshot.uid());
        SimulatedPod taker = world.pod(NO_WITNESSES);
        world.pass(A_WHILE);
        assertThat(taker.runs()).isFalse();
        assertThat(taker.log.getLast()).contains("force-failover");
    }

    @Test
    void aHolderWithoutTheApiServerRunsOnUntilItsPodIsOutOfService() {
        world.pod(CURRENT);
        holder.noApi = true;
        world.pass(A_WHILE);
        assertThat(world.stops).isEmpty();
        assertThat(failoverAfter(() -> holder.outOfService = true)).isLessThan(LEASE.multipliedBy(3).dividedBy(2));
    }

    @Test
    void aHolderThatIsLostWithItsWitnessesFailsOverAfterTheTolerance() {
        Host witness = world.controller(false);
        world.pod(NO_WITNESSES);
        world.passUntilWritten();
        assertThat(failoverAfter(() -> world.isolate(holder, witness))).isBetween(TOLERANCE.minus(LEASE),
                TOLERANCE.plusSeconds(2));
    }

    @Test
    void aForcedFailoverTakesOneLeaseIfHolderAndWitnessAreLost() {
        Host witness = world.controller(false);
        SimulatedPod taker = world.pod(NO_WITNESSES);
        holder.frozen = true;
        witness.frozen = true;
        world.pass(A_WHILE);
        assertThat(taker.log.getLast()).endsWith(
                "kubectl -n default annotate --overwrite lease lease guard.highlander.plexobject.io/force-failover="
                        + world.record().epoch());
        assertThat(failoverAfter(() -> world.lease.edit(Field.FORCE_FAILOVER, world.record().get(Field.EPOCH))))
                .as("one lease, as the holder's last heartbeat may be of just now")
                .isBetween(LEASE, LEASE.plusSeconds(4));
        assertThat(world.record().get(Field.FORCE_FAILOVER)).isEmpty();
    }

    @Test
    void aPodThatHasBootedAgainNeedsNoWitnessForItsOwnLease() {
        world.controller(false).frozen = true;
        assertThat(failoverAfter(holder::reboot)).isLessThan(LEASE.multipliedBy(11).dividedBy(10));
    }

    @Test
    void aTakerThatKnowsNoWitnessesWaitsForTheTolerance() {
        world.controller(false);
        world.pod(RELEASED);
        assertThat(failoverAfter(() -> world.isolate(holder))).isGreaterThan(TOLERANCE.minus(LEASE));
    }

    @Test
    void aHolderThatFindsItsLeaseDeletedAsksNoWitnessAndSparesTheOthersTheWait() {
        world.pod(CURRENT);
        world.controller(true);
        assertThat(failoverAfter(() -> world.lease.record = Optional.empty()))
                .isLessThan(LEASE.multipliedBy(13).dividedBy(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "restored", "switchover"})
    void aWitnessThatCanReadTheLeaseRefusesADeposedHolder(String change) {
        world.controller(false);
        LeaseRecord backup = world.record();
        world.passUntilWritten();
        world.pass(LEASE);
        holder.noApi = true;
        world.pass(A_WHILE);
        switch (change) {
            case "deleted" -> world.lease.record = Optional.empty();
            case "restored" -> world.lease.restore(backup, backup.uid());
            default -> world.lease.edit(Field.SWITCHOVER, LeaseRecord.ANYBODY);
        }
        world.pass(LEASE);
        assertThat(world.running()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaseThatIsRestoredElsewhereWaitsOneLeaseAndItsEpochDoesNotFall(boolean free) {
        world.controller(false).frozen = true;
        LeaseRecord backup = free ? world.record().expired(world.clock.instant()) : world.record();
        holder.reboot();
        world.pass(A_WHILE);
        long epoch = world.record().epoch();
        assertThat(epoch).isGreaterThan(backup.epoch());

        assertThat(failoverAfter(() -> {
            world.lease.restore(backup);
            world.marker.restore(world.marker.record.orElseThrow());
            holder.reboot();
        })).isBetween(LEASE, LEASE.multipliedBy(11).dividedBy(10));
        assertThat(world.record().epoch()).isGreaterThan(epoch);
    }

    private List<Host> threeControllers() {
        List<Host> controllers = List.of(world.controller(true), world.controller(false), world.controller(false));
        assertThat(world.witnesses()).hasSize(3);
        return controllers;
    }

    private void passUntil(BooleanSupplier condition) {
        long end = world.millis() + LEASE.toMillis();
        while (!condition.getAsBoolean()) {
            assertThat(world.millis()).isLessThan(end);
            world.pass(Duration.ofMillis(100));
        }
    }

    private void outage(Duration length) {
        world.apiDown = true;
        world.pass(length);
        world.apiDown = false;
        world.pass(A_WHILE);
    }

    private Duration failoverAfter(Runnable fault) {
        int starts = world.starts.size();
        long began = world.millis();
        fault.run();
        world.pass(TOLERANCE.plus(A_WHILE));
        assertThat(world.starts).hasSize(starts + 1);
        return Duration.ofMillis(world.starts.getLast() - began);
    }
}
