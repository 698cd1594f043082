package dev.highlander.controlplane.controllers.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.BeforeTry;

/** Simulates a DaemonSet under random events, with a controller that can crash between any two writes. */
class DaemonSimulationTest {
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    private DaemonWorld world = new DaemonWorld();
    /** Nodes whose available pod was deleted by an update and is not yet replaced. */
    private final Set<String> taken = new HashSet<>();

    @BeforeTry
    void begin() {
        world = new DaemonWorld("a", "b", "c", "d", "e");
        taken.clear();
    }

    @Property(seed = "1", tries = 40)
    void noNodeHasTwoPodsAndNoUpdateTakesMoreThanItMay(@ForAll long seed) {
        Random random = new Random(seed);
        int maxSurge = random.nextInt(3);
        int maxUnavailable = maxSurge > 0 ? 0 : 1 + random.nextInt(3);
        world.rolling(maxSurge, maxUnavailable);
        for (int round = 0; round < 100; round++) {
            happen(random);
            DaemonPlan plan = DaemonPlan.of(world.look(), _ -> Duration.ZERO);
            List<Runnable> writes = new ArrayList<>();
            plan.removals().forEach(removal -> writes.add(() -> remove(removal, maxUnavailable)));
            plan.nodes().forEach(node -> writes.add(() -> create(node, maxSurge)));
            if (random.nextInt(3) == 0) {
                Collections.shuffle(writes, random);
                writes.subList(0, random.nextInt(writes.size() + 1)).clear();
            }
            writes.forEach(Runnable::run);
        }
        converge();
    }

    private void happen(Random random) {
        String node = NODES.get(random.nextInt(NODES.size()));
        List<String> names = List.copyOf(world.pods.keySet());
        String pod = names.isEmpty() ? "" : names.get(random.nextInt(names.size()));
        switch (random.nextInt(16)) {
            case 0 -> world.image(Integer.toString(random.nextInt(4)));
            case 1 -> world.taint(node, "mine", random.nextBoolean() ? "NoSchedule" : "NoExecute");
            case 2, 3 -> world.node(node);
            case 4 -> world.fail(pod);
            case 5 -> world.ready(pod, false);
            case 6 -> world.delete(pod);
            case 7, 8, 9 -> world.end(pod);
            default -> {
                Pod found = world.pods.get(pod);
                if (found != null && !PodStates.ended(found)) {
                    world.bind(pod);
                    world.ready(pod, true);
                }
            }
        }
        DaemonView now = world.look();
        taken.removeIf(one -> now.verdicts().get(one) != NodeEligibility.Verdict.RUN || works(now, one));
    }

    private static boolean works(DaemonView view, String node) {
        return view.on(node).stream().anyMatch(pod -> PodStates.active(pod) && view.isAvailable(pod));
    }

    private void remove(DaemonPlan.Removal removal, int maxUnavailable) {
        String node = DaemonPods.node(removal.pod());
        DaemonView before = world.look();
        boolean worked = works(before, node) && before.verdicts().get(node) == NodeEligibility.Verdict.RUN;
        world.delete(removal.pod().getMetadata().getName());
        if (removal.why() == DaemonPlan.Why.OUTDATED && worked && !works(world.look(), node)) {
            taken.add(node);
            assertThat(taken).as("taken away at once").hasSizeLessThanOrEqualTo(maxUnavailable);
        }
    }

    private void create(String node, int maxSurge) {
        List<Pod> there = world.look().on(node);
        if (maxSurge == 0) {
            assertThat(there).as("pods on node %s that gets one", node).isEmpty();
        } else {
            assertThat(there.stream().filter(PodStates::active)).as("pods on node %s", node)
                    .hasSizeLessThanOrEqualTo(1);
        }
        world.create(node);
    }

    private void converge() {
        for (int round = 0; round < 40; round++) {
            world.settle();
            world.turn();
        }
        DaemonView end = world.look();
        end.verdicts().forEach((node, verdict) -> {
            assertThat(end.on(node)).hasSizeLessThanOrEqualTo(1);
            if (verdict == NodeEligibility.Verdict.RUN) {
                assertThat(end.on(node)).singleElement().satisfies(pod -> assertThat(end.isCurrent(pod)).isTrue());
            }
        });
    }
}
