package dev.highlander.controlplane.scheduler;

import static dev.highlander.controlplane.scheduler.World.cpu;
import static dev.highlander.controlplane.scheduler.World.label;
import static dev.highlander.controlplane.scheduler.World.priority;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares preemption with an exhaustive search. */
class PreemptionPropertiesTest {
    private static final int CORES = 4;
    private static final int OURS = 3;

    private record Lesser(String name, String node, int cores, int priority, String app) {}

    /** A set of pods on one node whose eviction would make the pod fit. */
    private record Way(String node, Set<Lesser> victims) {
        int highest() {
            return victims.stream().mapToInt(Lesser::priority).max().orElseThrow();
        }
    }

    @Property(seed = "1", tries = 200)
    void victimsAreFewLessImportantAndOnTheNodeWhereThatHarmsLeast(@ForAll long seed) {
        Random random = new Random(seed);
        World world = new World();
        List<Lesser> standing = populate(world, random);
        Map<String, Integer> budgets = new HashMap<>();
        if (random.nextBoolean()) {
            for (String app : List.of("a0", "a1")) {
                budgets.put(app, random.nextInt(3));
                world.seen(PreemptionTest.budget(app, budgets.get(app)));
            }
        }
        int wanted = 1 + random.nextInt(CORES);
        world.pod("new", cpu(Integer.toString(wanted)).andThen(priority(OURS)));
        ScheduleResult choice = world.verdicts().getFirst().choice();
        if (choice instanceof ScheduleResult.Node) {
            return;
        }
        List<Way> ways = ways(standing, wanted);
        if (!(((ScheduleResult.Unschedulable) choice).room() instanceof PreemptionResult.Nominated made)) {
            assertThat(ways).as("%s for %d cores", standing, wanted).isEmpty();
            return;
        }
        Set<Lesser> victims = new HashSet<>();
        made.victims().forEach(victim -> victims.add(standing.stream()
                .filter(one -> one.name.equals(victim.name().name())).findFirst().orElseThrow()));
        Way found = new Way(made.node(), victims);
        assertThat(ways).as("it is enough that %s go for %d cores", victims, wanted).contains(found);
        assertThat(ways).as("all of %s are needed for %d cores", victims, wanted)
                .noneMatch(way -> way.node.equals(found.node) && victims.containsAll(way.victims)
                        && way.victims.size() < victims.size());
        // Victims are reprieved one by one, as in Kubernetes, which may miss the best choice within one budget; but a
        // node without budget violations is preferred.
        if (ways.stream()
                .anyMatch(way -> way.victims.containsAll(lesser(standing, way.node)) && breaks(way, budgets) == 0)) {
            assertThat(breaks(found, budgets)).as("budgets %s broken by %s of %s", budgets, victims, standing).isZero();
        }
        if (budgets.isEmpty()) {
            assertThat(found.highest()).isEqualTo(ways.stream().mapToInt(Way::highest).min().orElseThrow());
        }
    }

    private static List<Lesser> populate(World world, Random random) {
        List<Lesser> standing = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            world.node("n" + node);
            int left = CORES;
            while (left > 0) {
                Lesser pod = new Lesser("p" + standing.size(), "n" + node, 1 + random.nextInt(left),
                        random.nextInt(OURS + 2), "a" + random.nextInt(3));
                left -= pod.cores;
                standing.add(pod);
                world.standing(pod.name, pod.node, cpu(Integer.toString(pod.cores)).andThen(priority(pod.priority))
                        .andThen(label("app", pod.app)));
            }
        }
        return standing;
    }

    private static List<Way> ways(List<Lesser> standing, int wanted) {
        List<Way> ways = new ArrayList<>();
        for (String node : List.of("n0", "n1", "n2")) {
            List<Lesser> lesser = lesser(standing, node);
            for (int chosen = 1; chosen < 1 << lesser.size(); chosen++) {
                Set<Lesser> victims = new HashSet<>();
                for (int i = 0; i < lesser.size(); i++) {
                    if ((chosen & (1 << i)) != 0) {
                        victims.add(lesser.get(i));
                    }
                }
                // The nodes are full, so only the victims' resources become free.
                if (victims.stream().mapToInt(Lesser::cores).sum() >= wanted) {
                    ways.add(new Way(node, victims));
                }
            }
        }
        return ways;
    }

    private static List<Lesser> lesser(List<Lesser> standing, String node) {
        return standing.stream().filter(pod -> pod.node.equals(node) && pod.priority < OURS).toList();
    }

    private static int breaks(Way way, Map<String, Integer> budgets) {
        return budgets.entrySet().stream().mapToInt(budget -> Math.max(0, (int) way.victims.stream()
                .filter(victim -> victim.app.equals(budget.getKey())).count() - budget.getValue())).sum();
    }
}
