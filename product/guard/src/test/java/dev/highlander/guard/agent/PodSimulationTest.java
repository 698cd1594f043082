package dev.highlander.guard.agent;

import static dev.highlander.guard.agent.SimulatedPods.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.SimulatedPods.Pod;
import dev.highlander.guard.agent.SimulatedPods.Start;
import dev.highlander.guard.internal.pod.PodGates.Completion;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pod as the owner of the lease. More seeds: {@code scripts/it PodSimulationTest -Dhighlander.seeds=10000}. */
class PodSimulationTest {
    private static final long SEEDS = Long.getLong("highlander.seeds",
            Boolean.getBoolean("highlander.long") ? 300 : 15);
    private static final String WHOLE_POD = "init.restore sidecar.proxy init.migrate container.cron";
    private static final Duration SOON = Duration.ofSeconds(3);

    @ParameterizedTest
    @ValueSource(strings = {"", WHOLE_POD})
    void noContainerRunsBesideAnotherPodsAndAllRunInTheEnd(String others) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            SimulatedPods world = disturbed(others, seed, false);
            world.heal();
            for (int i = 0; i < 8; i++) {
                world.reconcile();
                world.pass(LEASE);
            }
            assertThat(world.violations).as("seed %d", seed).isEmpty();
            assertThat(world.pods).as("seed %d", seed)
                    .anyMatch(pod -> pod.main().alive && (others.isEmpty() || pod.container("cron").alive));
        }
    }

    @Test
    void theSimulationDetectsAnAgentThatForgetsItsGrants() {
        assertThat(LongStream.rangeClosed(1, 500)
                .anyMatch(seed -> !disturbed(WHOLE_POD, seed, true).violations.isEmpty())).isTrue();
    }

    @Test
    void allContainersStartUnderOneEpochWhileAnotherPodWaits() {
        SimulatedPods world = settled(WHOLE_POD);
        assertThat(world.starts).extracting(Start::container).containsExactly("restore", "proxy", "migrate", "",
                "cron");
        assertThat(world.starts)
                .allMatch(start -> start.epoch() == world.record.epoch() && start.pod().equals("pod-1"));
    }

    @Test
    void aCrashedProgramRestartsInItsPodWithAHigherEpochAndItsSidecarRunsOn() {
        SimulatedPods world = settled(WHOLE_POD);
        world.pods.getFirst().main().exit(false, LEASE.multipliedBy(4).toMillis());
        world.pass(LEASE.multipliedBy(4).plus(SOON));
        assertThat(world.startsOf("")).extracting(Start::epoch).containsExactly(world.record.previousEpoch(),
                world.record.epoch());
        assertThat(world.record.epoch()).as("the time of the restart, so that a restored Lease does not repeat it")
                .isGreaterThanOrEqualTo(world.record.previousEpoch() + LEASE.multipliedBy(4).toSeconds());
        assertThat(world.startsOf("cron")).hasSize(1);
        assertThat(world.startsOf("restore")).hasSize(1);
        assertThat(world.record.get(Field.CAUSE)).isEqualTo("crashed");
        assertThat(world.record.get(Field.PREVIOUS_HOLDER)).isEqualTo(world.record.get(Field.HOLDER));
    }

    @Test
    void withoutTheApiServerACrashedProgramRestartsWithThePodsEpochEvenIfItHasStandbys() {
        SimulatedPods world = settled("");
        world.hasStandbys = true;
        world.pods.forEach(pod -> pod.cutOff = true);
        world.pods.getFirst().main().exit(false, 500);
        world.pass(SOON);
        assertThat(world.starts).hasSize(2)
                .allMatch(start -> start.epoch() == world.record.epoch() && start.pod().equals("pod-1"));
    }

    @Test
    void aStandbyTakesOverFromAProgramInBackOff() {
        SimulatedPods world = settled("");
        world.hasStandbys = true;
        world.pods.getFirst().main().exit(false, 60_000);
        world.pass(Duration.ofMillis(500));
        assertThat(world.pods.getLast().main().alive).isTrue();
        assertThat(world.record.get(Field.CAUSE)).isEqualTo("crashed");
    }

    @Test
    void aHolderSleepsLongerOnlyUntilItsNextRenewalAndWhileRenewalsSucceed() {
        SimulatedPods world = settled("");
        Pod holder = world.pods.getFirst();
        List<Long> millis = new ArrayList<>();
        for (String renewed = world.record.get(Field.RENEWED); millis.size() < 100;) {
            long quiet = holder.quietTime().toMillis();
            millis.add(quiet);
            world.pass(Duration.ofMillis(100));
            assertThat(world.record.get(Field.RENEWED).equals(renewed)).isEqualTo(quiet > 100);
            renewed = world.record.get(Field.RENEWED);
        }
        assertThat(millis).contains(2500L).allMatch(quiet -> quiet <= 2500);
        assertThat(world.pods.getLast().quietTime()).as("of a standby").isBetween(Duration.ZERO,
                Duration.ofMillis(2500));

        holder.cutOff = true;
        world.pass(SOON);
        assertThat(holder.quietTime()).isZero();
    }

    @Test
    void inAPauseACrashedProgramRestartsInPlaceAndThePauseLasts() {
        SimulatedPods world = settled("");
        world.hasStandbys = true;
        world.record = new LeaseRecord("paused", world.record.with(Field.PAUSED, "workload").fields());
        world.pass(SOON);
        world.pods.getFirst().main().exit(false, 10_000);
        world.pass(LEASE);
        assertThat(world.starts).extracting(Start::pod).containsExactly("pod-1", "pod-1");

        world.pods.getFirst().deleted = true;
        world.pass(SOON);
        assertThat(world.pods.getLast().main().alive).isTrue();
        assertThat(world.record.get(Field.PAUSED)).isEqualTo("workload");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPodResumesAfterItsAgentsBackOffWithoutItsInitContainers(boolean leaderFreesTheLease) {
        SimulatedPods world = new SimulatedPods(WHOLE_POD, 1);
        Pod pod = world.addPod();
        world.pass(LEASE);
        pod.killAgent(Duration.ofSeconds(10));
        world.pass(LEASE);
        assertThat(world.startsOf("")).as("the first back-off is shorter than the grant").hasSize(1);

        pod.killAgent(Duration.ofSeconds(20));
        world.pass(LEASE.plus(SOON));
        assertThat(pod.runs()).isFalse();
        if (leaderFreesTheLease) {
            world.record = new LeaseRecord("freed", world.record.expired(Instant.EPOCH).fields());
        }
        world.pass(SOON.multipliedBy(2));
        assertThat(pod.outdated).isFalse();
        assertThat(pod.main().alive && pod.container("proxy").alive && pod.container("cron").alive).isTrue();
        assertThat(world.startsOf("restore")).hasSize(1);
        assertThat(world.violations).isEmpty();
    }

    @Test
    void aStandbyWithVariablesFromASecretStartsInANewContainer() {
        SimulatedPods world = new SimulatedPods("", 1);
        world.restartsStandby = true;
        Pod first = settle(world);
        assertThat(world.starts.getFirst().millis()).as("no restart for the first holder").isLessThan(1000);
        first.deleted = true;
        long deleted = world.millis();
        world.pass(SOON);
        assertThat(world.starts.getLast().millis() - deleted).isBetween(1000L, SOON.toMillis());
    }

    @Test
    void theLeaseIsKeptUntilTheSlowestContainerHasStopped() {
        SimulatedPods world = settled(WHOLE_POD);
        Pod holder = world.pods.getFirst();
        holder.container("proxy").stopMillis = LEASE.multipliedBy(3).toMillis();
        holder.deleted = true;
        world.pass(LEASE.multipliedBy(3).minusSeconds(1));
        assertThat(holder.container("proxy").alive).isTrue();
        world.pass(SOON);
        assertThat(world.startsOf("restore")).hasSize(2);
        assertThat(world.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPodResumesAfterAnOutageOnlyIfNoOtherHasRunMeanwhile(boolean otherRuns) {
        SimulatedPods world = settled(WHOLE_POD);
        Pod first = world.pods.getFirst();
        Pod other = world.pods.getLast();
        first.cutOff = true;
        other.cutOff = !otherRuns;
        world.pass(LEASE.multipliedBy(3));
        other.deleted = true;
        world.pass(LEASE);
        first.cutOff = false;
        world.pass(LEASE);
        assertThat(first.outdated).isEqualTo(otherRuns);
        assertThat(first.main().alive).isEqualTo(!otherRuns);

        first.newSandbox();
        world.pass(LEASE);
        assertThat(first.main().alive).as("after its init containers have run again").isTrue();
        assertThat(world.violations).isEmpty();
    }

    @Test
    void aJobIsCompleteWhenAllItsOrdinaryContainersAreAndItsReplacementStartsNothing() {
        SimulatedPods world = new SimulatedPods(WHOLE_POD, 1);
        world.completion = Completion.ALL;
        Pod first = settle(world);
        first.container("proxy").exit(true, 1000);
        first.main().exit(true, 0);
        world.pass(LEASE);
        assertThat(world.record.get(Field.HOLDER)).isEqualTo(first.name);

        first.container("cron").exit(true, 0);
        world.pass(LEASE);
        assertThat(world.record.get(Field.COMPLETED)).isEqualTo("work");
        assertThat(world.pods).as("both pods have ended").isEmpty();
        assertThat(world.starts).allMatch(start -> start.pod().equals(first.name));
    }

    private static SimulatedPods settled(String others) {
        SimulatedPods world = new SimulatedPods(others, 1);
        settle(world);
        return world;
    }

    /** Returns the holder. */
    private static Pod settle(SimulatedPods world) {
        Pod first = world.addPod();
        world.pass(SOON);
        world.addPod();
        world.pass(LEASE);
        return first;
    }

    private static SimulatedPods disturbed(String others, long seed, boolean mistaken) {
        SimulatedPods world = new SimulatedPods(others, seed);
        world.forgetsGrantedGates = mistaken;
        for (int i = 0; i < 50; i++) {
            world.disturb();
        }
        return world;
    }
}
