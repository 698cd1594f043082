package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.SimulatedPod.Kind.CURRENT;
import static dev.highlander.guard.internal.witness.World.LEASE;
import static dev.highlander.guard.internal.witness.World.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A restored etcd keeps uids, and brings back an earlier holder's Lease and pod. The controller is the only witness.
 *
 * <p>In a {@link World}, adding a pod or a controller lets time pass until it has settled, and the first pod gets the lease. The world
 * records a violation whenever two programs run at once or an epoch is repeated.
 */
class EtcdRestoreTest {
    private static final long SEEDS = Long.getLong("highlander.seeds", 40);
    private static final boolean LEADER = true;
    private static final boolean STANDBY = false;

    @Test
    void noProgramRunsTwiceAndNoEpochIsRepeatedInWhateverOrderTheNodesReturn() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            World world = afterRandomRestore(Mistake.NONE, seed);
            assertThat(world.violations).as("seed %d", seed).isEmpty();
            assertThat(world.running()).as("seed %d", seed).hasSize(1);
        }
    }

    @Test
    void theSimulationDetectsAWitnessThatDoesNotVeto() {
        assertThat(
                LongStream.rangeClosed(1, SEEDS).anyMatch(seed -> afterRandomRestore(Mistake.NO_VETO_FOR_THE_OWN_LEASE,
                        seed).violations.stream().anyMatch(violation -> violation.endsWith("run at once"))))
                .isTrue();
    }

    @Test
    void theRestoredPodStartsAboutOneLeaseAfterTheWitnessHasSeenTheRestore() {
        World world = new World(Mistake.NONE, 1);
        SimulatedPod earlier = world.pod(CURRENT);
        Host controller = world.controller(LEADER);
        LeaseRecord snapshot = world.record();
        SimulatedPod later = replace(world, earlier);
        long laterEpoch = world.record().epoch();

        // Only the earlier pod sees the restored Lease, which names it. The witness still vouches for the later one.
        cutOffFromApiServer(later, controller);
        restoreEtcd(world, snapshot);
        earlier.reappear();
        world.pass(LEASE.multipliedBy(3));
        assertThat(world.running()).containsExactly(later);

        // Now the witness sees the restore too.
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
        Host controller = world.controller(STANDBY);
        LeaseRecord snapshot = world.record();

        // The earlier pod is cut off, and the later one takes over.
        world.isolate(earlier);
        SimulatedPod later = world.pod(CURRENT);
        world.pass(LEASE);

        // The earlier pod returns to a restored Lease that it can release. The other two do not see that Lease.
        cutOffFromApiServer(later, controller);
        Instant now = world.clock.instant();
        restoreEtcd(world, snapshot.expired(now).with(Field.RENEWED, now.plusSeconds(1).toString()));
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
        world.controller(STANDBY);
        long epoch = world.record().epoch();
        world.lease.edit(Field.SWITCHOVER, standby.name);
        world.pass(LEASE);
        assertThat(standby.runs()).isTrue();
        assertThat(standby.asked).doesNotContain(Request.Kind.CHECK);
        assertThat(world.record().previousEpoch()).isEqualTo(epoch);
    }

    /** Takes a snapshot, moves the lease once or twice, restores the snapshot during an outage, and lets everything settle. */
    private static World afterRandomRestore(Mistake mistake, long seed) {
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
        restoreEtcd(world, snapshot);
        later.removed = true;
        earlier.reappear();
        world.apiDown = false;

        reconnectInRandomOrder(world);
        world.pass(TOLERANCE.plus(LEASE.multipliedBy(2)));
        return world;
    }

    private static void restoreEtcd(World world, LeaseRecord snapshot) {
        world.lease.restore(snapshot, snapshot.uid());
    }

    /** The hosts still reach each other. */
    private static void cutOffFromApiServer(Host... hosts) {
        for (Host host : hosts) {
            host.noApi = true;
        }
    }

    /** Each host reaches the API server again within a minute, about half of them within five seconds. */
    private static void reconnectInRandomOrder(World world) {
        Map<Host, Integer> returnsAt = new HashMap<>();
        world.hosts.forEach(host -> returnsAt.put(host, world.random.nextInt(world.random.nextBoolean() ? 5 : 60)));
        for (int second = 0; second < 60; second++) {
            int now = second;
            returnsAt.forEach((host, at) -> host.noApi = now < at);
            world.pass(Duration.ofSeconds(1));
        }
    }

    /** Deletes the holder's pod, and returns a new one that has taken over. */
    private static SimulatedPod replace(World world, SimulatedPod holder) {
        holder.terminate();
        holder.removed = true;
        SimulatedPod successor = world.pod(CURRENT);
        world.pass(LEASE);
        assertThat(successor.runs()).isTrue();
        return successor;
    }
}
