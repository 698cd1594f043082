package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.CURRENT;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A restored etcd keeps uids, and brings back an earlier holder's Lease and pod. The controller is the only witness. */
class EtcdRestoreTest {
    private static final long SEEDS = Long.getLong("highlander.seeds", 40);

    @Test
    void noProgramRunsTwiceAndNoEpochIsRepeatedInWhateverOrderTheNodesReturn() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            World world = restored(Mistake.NONE, seed);
            assertThat(world.violations).as("seed %d", seed).isEmpty();
            assertThat(world.running()).as("seed %d", seed).hasSize(1);
        }
    }

    @Test
    void theSimulationDetectsAWitnessThatDoesNotVeto() {
        assertThat(LongStream.rangeClosed(1, SEEDS).anyMatch(seed -> restored(Mistake.NO_VETO_FOR_THE_OWN_LEASE,
                seed).violations.stream().anyMatch(violation -> violation.endsWith("run at once")))).isTrue();
    }

    @Test
    void theRestoredPodStartsAboutOneLeaseAfterTheWitnessHasSeenTheRestore() {
        World world = new World(Mistake.NONE, 1);
        SimulatedPod earlier = world.pod(CURRENT);
        Host controller = world.controller(true);
        LeaseRecord snapshot = world.record();
        SimulatedPod later = replace(world, earlier);
        long laterEpoch = world.record().epoch();
        later.noApi = true;
        controller.noApi = true;
        world.lease.restore(snapshot, snapshot.uid());
        earlier.reappear();
        world.pass(LEASE.multipliedBy(3));
        assertThat(world.running()).containsExactly(later);

        controller.noApi = false;
        world.pass(LEASE.plusSeconds(2));
        assertThat(world.running()).containsExactly(earlier);
        assertThat(world.record().epoch()).isGreaterThan(laterEpoch);
        assertThat(world.violations).isEmpty();
    }

    @Test
    void anEarlierHolderThatReleasesTheRestoredLeaseDoesNotMakeItCurrent() {
        World world = new World(Mistake.NONE, 1);
        SimulatedPod earlier = world.pod(CURRENT);
        Host controller = world.controller(false);
        LeaseRecord snapshot = world.record();
        world.isolate(earlier);
        SimulatedPod later = world.pod(CURRENT);
        world.pass(LEASE);
        later.noApi = true;
        controller.noApi = true;
        world.lease.restore(snapshot.expired(world.clock.instant()).with(Field.RENEWED,
                world.clock.instant().plusSeconds(1).toString()), snapshot.uid());
        earlier.heal();
        world.pass(LEASE.multipliedBy(3));
        assertThat(world.running()).containsExactly(later);
        assertThat(world.violations).isEmpty();
    }

    @Test
    void aStandbyThatFollowsTheLeaseAsksNobodyBeforeAHandOver() {
        World world = new World(Mistake.NONE, 1);
        world.pod(CURRENT);
        SimulatedPod standby = world.pod(CURRENT);
        world.controller(false);
        long epoch = world.record().epoch();
        world.lease.edit(Field.SWITCHOVER, standby.name);
        world.pass(LEASE);
        assertThat(standby.runs()).isTrue();
        assertThat(standby.asked).doesNotContain(Request.Kind.CHECK);
        assertThat(world.record().previousEpoch()).isEqualTo(epoch);
    }

    private static World restored(Mistake mistake, long seed) {
        World world = new World(mistake, seed);
        SimulatedPod earlier = world.pod(CURRENT);
        world.controller(world.random.nextBoolean());
        LeaseRecord snapshot = world.random.nextBoolean()
                ? world.record()
                : world.record().expired(world.clock.instant());
        SimulatedPod later = earlier;
        for (int moves = world.random.nextInt(1, 3); moves > 0; moves--) {
            later = replace(world, later);
        }
        world.apiDown = true;
        world.pass(Duration.ofSeconds(world.random.nextInt(5, 60)));
        world.lease.restore(snapshot, snapshot.uid());
        later.removed = true;
        earlier.reappear();
        world.apiDown = false;
        Map<Host, Integer> returnsAt = new HashMap<>();
        world.hosts.forEach(host -> returnsAt.put(host, world.random.nextInt(world.random.nextBoolean() ? 5 : 60)));
        for (int second = 0; second < 60; second++) {
            int now = second;
            returnsAt.forEach((host, at) -> host.noApi = now < at);
            world.pass(Duration.ofSeconds(1));
        }
        world.pass(TOLERANCE.plus(LEASE.multipliedBy(2)));
        return world;
    }

    private static SimulatedPod replace(World world, SimulatedPod holder) {
        holder.terminate();
        holder.removed = true;
        SimulatedPod successor = world.pod(CURRENT);
        world.pass(LEASE);
        assertThat(successor.runs()).isTrue();
        return successor;
    }
}
