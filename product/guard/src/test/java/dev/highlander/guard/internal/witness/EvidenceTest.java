package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.CURRENT;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a taker waits when the holder and its only witness, a standby, are both gone, and there is no controller. */
class EvidenceTest {
    private static final Duration SLACK = Duration.ofSeconds(4);

    private final World world = new World(Mistake.NONE, 1);
    private final SimulatedPod holder = world.pod(CURRENT);
    private final SimulatedPod standby = world.pod(CURRENT);

    @AfterEach
    void neverTwo() {
        assertThat(world.violations).isEmpty();
    }

    @Test
    void aNewPodOnTheHoldersNodeWaitsForTheGracePeriod() {
        deleteBoth();
        assertThat(waitOf(world.podBeside(holder, CURRENT))).isBetween(World.GRACE_PERIOD,
                World.GRACE_PERIOD.plus(SLACK));
    }

    @Test
    void aNewPodOnAWitnessesNodeWaitsOneLeaseMore() {
        deleteBoth();
        Duration least = World.GRACE_PERIOD.plus(LEASE);
        assertThat(waitOf(world.podBeside(standby, CURRENT))).isBetween(least, least.plus(SLACK));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void aReplacedStandbyIsEvidenceOnlyIfTheOtherWitnessesAreNoQuorum(int controllers, boolean holderRunsOn) {
        List<Host> cutOff = new ArrayList<>(List.of(holder));
        for (int i = 0; i < controllers; i++) {
            cutOff.add(world.controller(false));
        }
        world.passUntilWritten();
        assertThat(world.witnesses()).hasSize(controllers + 1);

        world.isolate(cutOff.toArray(Host[]::new));
        standby.terminate();
        standby.removed = true;
        SimulatedPod replacement = world.podBeside(standby, CURRENT);
        world.pass(TOLERANCE.dividedBy(2));
        assertThat(world.running()).containsExactly(holderRunsOn ? holder : replacement);

        world.pass(TOLERANCE);
        assertThat(world.running()).containsExactly(replacement);
    }

    @Test
    void aNewPodElsewhereWaitsForTheTolerance() {
        deleteBoth();
        assertThat(waitOf(world.pod(CURRENT))).isGreaterThan(TOLERANCE.minus(LEASE).minus(SLACK));
    }

    @Test
    void aNeighborThatStartedBeforeTheHoldersLastWriteWaitsForTheTolerance() {
        SimulatedPod neighbor = world.podBeside(holder, CURRENT);
        world.pass(LEASE);
        world.passUntilWritten();
        deleteBoth();
        assertThat(waitOf(neighbor)).isGreaterThan(TOLERANCE.minus(SLACK));
    }

    @Test
    void aNeighborThatStartedAfterTheHoldersLastWriteButBeforeItsDeletionWaitsForTheTolerance() {
        world.passUntilWritten();
        SimulatedPod neighbor = world.podBeside(holder, SimulatedPod.Kind.NO_WITNESSES);
        world.pass(SLACK);
        deleteBoth();
        assertThat(waitOf(neighbor)).isGreaterThan(TOLERANCE.minus(SLACK.multipliedBy(2)));
    }

    @Test
    void aTerminatedHolderIsWaitedForOneLease() {
        SimulatedPod taker = world.pod(SimulatedPod.Kind.NO_WITNESSES);
        holder.terminate();
        standby.terminate();
        assertThat(waitOf(taker)).isLessThan(LEASE.plus(SLACK));
    }

    @Test
    void aHolderWhoseNodeHasRebootedIsWaitedForOneLease() {
        holder.frozen = true;
        standby.frozen = true;
        SimulatedPod taker = world.podBeside(holder, CURRENT);
        taker.reboot();
        assertThat(waitOf(taker)).isBetween(LEASE.minusSeconds(1), LEASE.plus(SLACK));
    }

    @Test
    void aBootIdCountsOnlyForItsClaimAndItsNode() {
        LeaseRecord record = world.record();
        assertThat(Evidence.hasRebooted(record, holder.node, "other")).isTrue();
        assertThat(Evidence.hasRebooted(record, holder.node, holder.bootId)).isFalse();
        assertThat(Evidence.hasRebooted(record, holder.node, "")).isFalse();
        assertThat(Evidence.hasRebooted(record, standby.node, "other")).isFalse();
        assertThat(Evidence.hasRebooted(record.with(Field.CLAIM, "of a released agent"), holder.node, "other"))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"/status/phase, Succeeded, true", "/status/phase, Running, false", "/metadata/uid, other, false",
        "/status/containerStatuses/0/state/terminated/reason, ContainerStatusUnknown, false",
        "/spec/initContainers/0/name, highlander-guard, false", "/spec/containers/1/name, second, false"})
    void aPodHasTerminatedOnlyIfItsKubeletSaysSoOfEveryContainer(String field, String value, boolean terminated) {
        Map<String, String> pod = new HashMap<>(Map.of("/metadata/uid", holder.name, "/status/phase", "Failed",
                "/spec/containers/0/name", "main", "/status/containerStatuses/0/state/terminated/exitCode", "137"));
        pod.put(field, value);
        assertThat(Evidence.hasTerminated(world.record(), pod)).isEqualTo(terminated);
    }

    private void deleteBoth() {
        assertThat(world.witnesses()).containsExactly(standby.name);
        holder.terminate();
        holder.removed = true;
        standby.terminate();
        standby.removed = true;
    }

    private Duration waitOf(SimulatedPod taker) {
        long began = world.millis();
        world.pass(TOLERANCE.plus(LEASE));
        assertThat(world.running()).containsExactly(taker);
        return Duration.ofMillis(world.starts.getLast() - began);
    }
}
