package dev.highlander.guard.internal.witness;

import static dev.highlander.guard.internal.witness.World.LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A holder with a controller on its own node, and one on each of two others. */
class ThreeMachinesTest {
    private final World world = new World(World.Mistake.NONE, 1);
    private final SimulatedPod holder = world.pod(SimulatedPod.Kind.CURRENT);
    private final Host local = controllerBesideHolder();
    private final Host leader = world.controller(true);
    private final Host third = world.controller(false);

    @Test
    void theProgramOutlastsTheLossOfAWitnessTogetherWithTheApiServer() {
        assertThat(world.witnesses()).containsExactlyInAnyOrder(local.name, leader.name, third.name);
        world.apiDown = true;
        third.frozen = true;
        world.pass(LEASE.multipliedBy(6));
        assertThat(world.stops).isEmpty();
    }

    @Test
    void aHolderThatIsCutOffWithItsControllerStopsAndIsClearedAfterOneLease() {
        world.isolate(holder, local);
        world.pass(LEASE.plusSeconds(2));
        assertThat(holder.runs()).isFalse();
        assertThat(world.record().isFree()).isTrue();
    }

    @Test
    void theOwnNodesControllerIsListedOnlyAsTheThird() {
        third.frozen = true;
        world.pass(LEASE);
        assertThat(world.witnesses()).containsExactly(leader.name);
        leader.frozen = true;
        world.pass(LEASE);
        assertThat(world.witnesses()).isEmpty();

        world.heal();
        Host fourth = world.controller(false);
        assertThat(world.witnesses()).containsExactlyInAnyOrder(leader.name, third.name, fourth.name);
    }

    @Test
    void aDeadConnectionToTheApiServerDelaysNoHeartbeat() {
        holder.noApi = true;
        holder.hangs = true;
        List<Duration> silences = new ArrayList<>();
        world.add(new Host(world, "observer", 1) {
            @Override
            void start() {}

            @Override
            void step() {
                silences.add(leader.promises.orElseThrow().silence(World.NAME, world.record()).orElseThrow());
            }
        });
        int requests = holder.requests;
        world.pass(LEASE.multipliedBy(6));
        assertThat(holder.requests).as("writes that have hung").isGreaterThan(requests);
        assertThat(Collections.max(silences)).isLessThan(LEASE.dividedBy(4));
    }

    @Test
    void aRetiringWitnessIsTakenOffEveryKindOfList() {
        for (Host host : List.of(third, leader)) {
            Promises promises = host.promises.orElseThrow();
            promises.retire();
            assertThat(promises.isListed()).isTrue();
            world.pass(LEASE.dividedBy(2));
            assertThat(promises.isListed()).isFalse();
        }
        assertThat(world.stops).isEmpty();
    }

    @Test
    void aRetiringWitnessStillKeepsAHolderRunningDuringAnOutage() {
        world.apiDown = true;
        Stream.of(local, third).forEach(host -> host.promises.orElseThrow().retire());
        world.pass(LEASE.multipliedBy(2));
        assertThat(world.stops).isEmpty();
    }

    /** Each witness is a name, with its zone after a slash. The names of standbys begin with s. */
    @ParameterizedTest
    @CsvSource({"a b, l, a b l", "a/1 b/2, l/3, a b l", "a/1 b/1, l/1, a b l", "a/1 b/2, l/1, a b", "a, l, a",
        "s a/1 b/1, l/1, a b l", "s a b, l, s a b"})
    void aListOfThreeLiesInOneZoneOrThree(String remote, String own, String expected) {
        assertThat(Selection.choose(witnesses(remote), witnesses(own))).extracting(Witness::name)
                .containsExactly(expected.split(" ", -1));
    }

    private static List<Witness> witnesses(String list) {
        return Stream.of(list.split(" ", -1)).map(entry -> {
            String name = entry.substring(0, 1);
            String id = name.equals("s") ? Witness.agentId(name) : Witness.controllerId(name);
            return new Witness(name, name, id, "", 1, /* node= */ name, entry.substring(1));
        }).toList();
    }

    private Host controllerBesideHolder() {
        Host controller = new SimulatedController(world, "local", 1, false);
        controller.node = holder.node;
        return world.add(controller);
    }
}
