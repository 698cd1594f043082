package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.ownership.time.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an agent grants and releases, for each report of its gate. */
class AgentTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration RENEWAL = LEASE.dividedBy(6);
    private static final Duration HOLD_AT_LEAST = Duration.ofMinutes(10);
    private static final long EPOCH = 7;

    private final ManualTime time = new ManualTime();
    private final long began = time.nanos();
    private final TestGate gate = new TestGate();
    private final TestLease lease = new TestLease();
    private final Agent agent = new Agent(gate, lease, LEASE, HOLD_AT_LEAST, time, new Agent.Listener() {});

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeadlineCountsFromBeforeASlowRenewalOrVouch(boolean onWitnesses) {
        start();
        time.pass(RENEWAL);
        if (onWitnesses) {
            lease.reachable = false;
            lease.vouchedFor = LEASE.dividedBy(2);
            agent.step();
        }
        long span = (onWitnesses ? lease.vouchedFor : LEASE).toMillis() / 10;
        long asked = gateClock();
        lease.responseTime = Duration.ofSeconds(10);
        agent.step();

        assertThat(gate.grants.getLast().deadline()).isBetween(asked + span * 9 / 10, asked + span * 98 / 100);
    }

    @ParameterizedTest
    @CsvSource({"10000, 0", "10010, 1"})
    void aProgramStartsOnARenewedLeaseIfTheAcquisitionTookMoreThanAThirdOfIt(long millis, int renewals) {
        lease.responseTime = Duration.ofMillis(millis);
        long lastRequest = gateClock() + renewals * millis / 10;
        report(State.WAITING, Liveness.ALIVE);

        assertThat(time.since(began)).isEqualTo(lease.responseTime.multipliedBy(1 + renewals));
        assertThat(gate.grants).singleElement().extracting(Grant::deadline)
                .isEqualTo(lastRequest + LEASE.toMillis() / 10 * 95 / 100);
    }

    @Test
    void aRestartedAgentDoesNotAcquireForAProgramThatRunsAlready() {
        report(State.RUNNING, Liveness.ALIVE);

        assertThat(lease.claim).isEmpty();
        assertThat(gate.grants).singleElement().matches(Grant::stop);
        assertThat(gate.killed).isFalse();
    }

    @Test
    void aRetiredAgentStopsItsProgramAndStartsNoOther() {
        start();
        agent.retire();
        pass(RENEWAL);
        assertThat(gate.grants.getLast().stop()).isTrue();

        report(State.DONE, Liveness.DEAD);
        gate.id = "second";
        report(State.WAITING, Liveness.ALIVE);
        assertThat(lease.claim).isEmpty();
    }

    @Test
    void aSwitchoverStopsTheProgramAndKeepsTheLeaseUntilItHasEnded() {
        start();
        lease.switchover = true;
        report(State.STOPPING, Liveness.ALIVE);
        pass(LEASE.multipliedBy(2));

        assertThat(gate.grants.getLast()).matches(grant -> grant.stop() && grant.deadline() > gateClock());
        assertThat(lease.releases).isEmpty();
        assertThat(agent.idle()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, successor, true", "false, successor, true", "false, '', false"})
    void aProgramIsKilledAtOnceOnlyIfItHasASuccessor(boolean reachable, String claim, boolean killed) {
        start();
        lease.reachable = reachable;
        lease.vouchedFor = reachable ? Duration.ZERO : LEASE;
        lease.claim = claim;
        pass(RENEWAL.multipliedBy(2));

        assertThat(gate.killed).isEqualTo(killed);
        assertThat(gate.grants).as("only the first").hasSize(1);
    }

    @Test
    void aKilledGatesLeaseIsReleasedOnceTheKernelHasHadTimeToKillItsProgram() {
        start();
        pass(RENEWAL.minusMillis(200));
        report(State.RUNNING, Liveness.DEAD);
        pass(Duration.ofMillis(900));
        assertThat(lease.releases).isEmpty();
        assertThat(agent.idle()).isFalse();

        pass(LEASE);
        assertThat(lease.releases).containsExactly(Outcome.CRASHED);
        assertThat(lease.reserved).as("although a renewal came due meanwhile").isCloseTo(HOLD_AT_LEAST, LEASE);
    }

    @Test
    void aRestartedAgentGivesTheKernelThatTimeToo() {
        time.pass(LEASE);
        lease.claim = gate.id;
        report(State.RUNNING, Liveness.DEAD);
        assertThat(lease.releases).isEmpty();

        pass(RENEWAL);
        assertThat(lease.releases).containsExactly(Outcome.CRASHED);
    }

    @ParameterizedTest
    @CsvSource({"DEAD, UNKILLABLE", "UNKNOWN, LINGERING"})
    void theLeaseOfAProgramThatMayOutliveItsGateIsLeftToExpire(Liveness liveness, Flag flag) {
        start();
        report(State.RUNNING, liveness, flag);
        pass(LEASE);

        assertThat(lease.releases).isEmpty();
        assertThat(gate.grants).as("only the first").hasSize(1);
        assertThat(agent.idle()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"ALIVE, LINGERING, second", "ALIVE, UNKILLABLE, first", "UNKNOWN, LINGERING, first"})
    void aNewGateGetsTheLeaseAtOnceOnlyIfTheOldProgramDiedWithItsGate(Liveness liveness, Flag flag, String claim) {
        start();
        report(State.RUNNING, liveness, flag);
        gate.id = "second";
        report(State.WAITING, Liveness.ALIVE);

        assertThat(lease.claim).isEqualTo(claim);
        assertThat(gate.grants.getLast().gate()).isEqualTo(claim);
        assertThat(gate.killed).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"COMPLETED, LEFTOVERS, COMPLETED", "DONE, NOT_RENEWED, RENEWAL_FAILED", "DONE, FAILED, CRASHED",
        "DONE, LEFTOVERS, STOPPED", "RUNNING, TERMINATING, STOPPED"})
    void aReleaseSaysWhetherTheWorkIsDoneAndReservesTheRestOfTheMinimum(State state, Flag flag, Outcome outcome) {
        start();
        pass(Duration.ofMinutes(1));
        report(state, Liveness.DEAD, flag);
        pass(RENEWAL);

        assertThat(lease.releases).containsExactly(outcome);
        assertThat(lease.reserved).isCloseTo(HOLD_AT_LEAST.minusMinutes(1), Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @CsvSource({"COMPLETED, false", "DONE, true"})
    void anAgentMayNotExitBeforeACompletionIsRecorded(State state, boolean mayExit) {
        start();
        lease.reachable = false;
        lease.vouchedFor = LEASE;
        report(state, Liveness.DEAD);
        pass(LEASE);
        assertThat(agent.idle()).isEqualTo(mayExit);

        lease.reachable = true;
        pass(LEASE);
        assertThat(lease.releases).hasSize(1);
        assertThat(agent.idle()).isTrue();
    }

    @Test
    void witnessesStartNoProgram() {
        lease.claim = gate.id;
        lease.reachable = false;
        lease.vouchedFor = LEASE;
        report(State.WAITING, Liveness.ALIVE);
        pass(LEASE);

        assertThat(gate.grants).isEmpty();
    }

    @Test
    void aCompletionIsRecordedAlthoughItsGateWasReplacedDuringAnOutage() {
        start();
        lease.reachable = false;
        report(State.COMPLETED, Liveness.UNKNOWN);
        lease.reachable = true;
        gate.id = "second";
        report(State.WAITING, Liveness.ALIVE);

        assertThat(lease.releases).containsExactly(Outcome.COMPLETED);
    }

    private void start() {
        report(State.WAITING, Liveness.ALIVE);
        assertThat(gate.grants).singleElement().matches(grant -> grant.epoch() == EPOCH && !grant.stop());
        report(State.RUNNING, Liveness.ALIVE);
    }

    private void report(State state, Liveness liveness, Flag... flags) {
        gate.status = Optional.of(new GateStatus(gate.id, state, state == State.WAITING ? 0 : EPOCH, gateClock(),
                Set.of(flags), liveness));
        agent.step();
    }

    private void pass(Duration duration) {
        for (long millis = 0; millis < duration.toMillis(); millis += 100) {
            time.pass(Duration.ofMillis(100));
            agent.step();
        }
    }

    /** In hundredths of a second, from another origin than the agent's. */
    private long gateClock() {
        return 50_000 + time.since(began).toMillis() / 10;
    }

    private static final class TestGate implements Gate {
        final List<Grant> grants = new ArrayList<>();
        String id = "first";
        Optional<GateStatus> status = Optional.empty();
        boolean killed;

        @Override
        public Optional<GateStatus> status() {
            return status;
        }

        @Override
        public void grant(Grant grant) {
            grants.add(grant);
        }

        @Override
        public void kill(String gateId, long epoch) {
            killed = true;
        }
    }

    /** A lease that never expires. */
    private final class TestLease implements GuardLease {
        final List<Outcome> releases = new ArrayList<>();
        String claim = "";
        Duration reserved = Duration.ZERO;
        Duration responseTime = Duration.ZERO;
        /** Zero without witnesses. */
        Duration vouchedFor = Duration.ZERO;
        boolean reachable = true;
        boolean switchover;

        @Override
        public Result hold(String asking, boolean acquire) throws IOException {
            respondIf(reachable);
            if (acquire && claim.isEmpty()) {
                claim = asking;
            }
            return claim.equals(asking) ? new Result.Held(EPOCH, switchover) : new Result.Denied(claim, LEASE);
        }

        @Override
        public void release(String asking, boolean completed, Duration reserve) throws IOException {
            release(asking, completed ? Outcome.COMPLETED : Outcome.STOPPED, reserve);
        }

        @Override
        public void release(String asking, Outcome outcome, Duration reserve) throws IOException {
            respondIf(reachable);
            if (claim.equals(asking)) {
                claim = "";
                reserved = reserve;
                releases.add(outcome);
            }
        }

        @Override
        public boolean hasWitnesses(String asking) {
            return vouchedFor.isPositive();
        }

        @Override
        public Extension extend(String asking) throws IOException {
            respondIf(hasWitnesses(asking) && claim.equals(asking));
            return new Extension(EPOCH, vouchedFor);
        }

        @Override
        public boolean isSuperseded() {
            return !claim.isEmpty() && !claim.equals(gate.id);
        }

        @Override
        public boolean changed() {
            return false;
        }

        private void respondIf(boolean succeeds) throws IOException {
            if (!succeeds) {
                throw new IOException("no response");
            }
            time.pass(responseTime);
        }
    }
}
