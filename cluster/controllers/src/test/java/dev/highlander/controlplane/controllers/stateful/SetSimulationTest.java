package dev.highlander.controlplane.controllers.stateful;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.BeforeTry;

/** Checks a StatefulSet's invariants under random events, with a controller that can crash between any two writes. */
class SetSimulationTest {
    private static final int ROUNDS = 100;
    private static final int MOST = 5;

    private SetWorld world = new SetWorld();
    /** Ordinals whose available pod the controller deleted and has not yet replaced. */
    private final Set<Integer> taken = new HashSet<>();
    /** Ordinals that were out of range at some time. */
    private final Set<Integer> unwanted = new HashSet<>();

    @BeforeTry
    void begin() {
        world = new SetWorld();
        taken.clear();
        unwanted.clear();
    }

    @Property(seed = "1", tries = 60)
    void orderClaimsAndAvailabilityOutliveEveryCrash(@ForAll long seed) {
        Random random = new Random(seed);
        int maxUnavailable = 1 + random.nextInt(3);
        boolean keep = random.nextBoolean();
        world.rolling(0, maxUnavailable).retention("Retain", keep ? "Retain" : "Delete");
        if (random.nextBoolean()) {
            world.parallel();
        }
        for (int round = 0; round < ROUNDS; round++) {
            happen(random, maxUnavailable);
            SetView planned = world.look();
            List<Step> steps = SetPlan.of(planned);
            checkOrder(steps);
            int survived = random.nextInt(3) == 0 ? random.nextInt(steps.size() + 1) : steps.size();
            for (Step step : steps.subList(0, survived)) {
                note(step, planned, maxUnavailable);
                world.perform(step);
                if (random.nextInt(4) == 0) {
                    happen(random, maxUnavailable); // the plan becomes stale while it is applied
                }
            }
            if (survived == steps.size()) {
                world.report();
            }
        }
        assertThat(world.lostClaims).as("claims that went although they should stay").allSatisfy(
                claim -> assertThat(!keep && unwanted.contains(ordinal(claim))).isTrue());
        converge();
    }

    @Example
    void aScaleUpThatOvertakesAPlannedScaleDownIsNoViolation() {
        orderClaimsAndAvailabilityOutliveEveryCrash(1334);
    }

    private void happen(Random random, int maxUnavailable) {
        int ordinal = random.nextInt(MOST);
        switch (random.nextInt(16)) {
            case 0 -> world.replicas(random.nextInt(MOST + 1));
            case 1 -> world.image(Integer.toString(random.nextInt(4)));
            case 2 -> world.rolling(random.nextInt(3), maxUnavailable);
            case 3 -> world.delete(ordinal);
            case 4 -> world.fail(ordinal);
            case 5 -> world.down(ordinal);
            case 6, 7 -> world.collect();
            case 8, 9, 10 -> world.end(ordinal);
            default -> {
                Pod pod = world.pods.get(ordinal);
                if (pod != null && !PodStates.ended(pod)) {
                    world.ready(ordinal);
                }
            }
        }
        SetView now = world.look();
        taken.removeIf(number -> !now.wants(number) || now.isUp(world.pods.get(number)));
        for (int number = 0; number < MOST; number++) {
            if (!now.wants(number)) {
                unwanted.add(number);
            }
        }
    }

    private void checkOrder(List<Step> steps) {
        SetView seen = world.look();
        if (!seen.ordered()) {
            return;
        }
        for (Step step : steps) {
            int below = Math.min(step.ordinal(), seen.replicas());
            boolean comes = step instanceof Step.MakePod;
            boolean goes = step instanceof Step.DeletePod && !seen.wants(step.ordinal());
            if (comes || goes) {
                for (int number = 0; number < below; number++) {
                    assertThat(seen.isUp(seen.pods().get(number))).as("%s while %s is down", step, number).isTrue();
                }
            }
            if (goes) {
                assertThat(seen.pods().lastKey()).isEqualTo(step.ordinal());
            }
        }
    }

    /** A pod that was surplus when the plan was made is deleted by a scale-down, which maxUnavailable does not limit. */
    private void note(Step step, SetView planned, int maxUnavailable) {
        SetView now = world.look();
        if (step instanceof Step.DeletePod(int ordinal, Pod pod) && planned.wants(ordinal) && now.wants(ordinal)
                && now.isUp(world.pods.get(ordinal)) && pod.equals(world.pods.get(ordinal))) {
            taken.add(ordinal);
            assertThat(taken).as("taken away at once").hasSizeLessThanOrEqualTo(maxUnavailable);
        }
    }

    private void converge() {
        world.rolling(0, 1);
        for (int round = 0; round < 60; round++) {
            world.settle();
            world.turn();
        }
        SetView end = world.look();
        assertThat(end.pods()).hasSize(end.replicas());
        assertThat(end.pods().values()).allSatisfy(pod -> {
            assertThat(end.isUp(pod)).isTrue();
            assertThat(Identity.revision(pod)).isEqualTo(end.update());
        });
        assertThat(end.pods().keySet()).allSatisfy(number -> assertThat(world.claims).containsKey("data-db-" + number));
        assertThat(end.set().getStatus().getCurrentRevision()).isEqualTo(end.update());
    }

    private static int ordinal(String claim) {
        return Integer.parseInt(claim.substring(claim.lastIndexOf('-') + 1));
    }
}
