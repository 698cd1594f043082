package dev.highlander.controlplane.scheduler;

import static java.util.Comparator.comparingInt;
import static java.util.Comparator.comparingLong;
import static java.util.Comparator.reverseOrder;

import dev.highlander.controlplane.scheduler.model.BudgetFacts;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.Cluster.Standing;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Resources;
import dev.highlander.controlplane.scheduler.rules.Filter;
import dev.highlander.controlplane.scheduler.rules.Filter.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the node on which a pod can be placed at the least harm to less important ones, as kube-scheduler's default preemption does.
 *
 * <p>On each node that could help: (1) all less important pods go, and the node must then do; (2) they come back one by one, those first
 * whose going their disruption budget does not allow, then the more important ones, as long as the node still does; (3) who cannot come
 * back is a victim. Of the nodes found, that one is taken which breaks the fewest budgets; then that whose most important victim is the
 * least important; then by the sum of priorities, by the number of victims, and by who started last.
 *
 * <p>A pod that is ending anyway costs nothing, so it is never a victim, and a node where only such pods stand in the way is the best.
 */
final class Preemption {
    /** The search ends with so many nodes found, or with a tenth of those that could help, if that is more. */
    private static final int ENOUGH = 100;
    private static final int ENOUGH_PART = 10;

    /** The most important first: by priority, then by who has run for longer. */
    private static final Comparator<PodFacts> IMPORTANCE = comparingInt(PodFacts::priority).reversed()
            .thenComparing(Preemption::started).thenComparing(PodFacts::uid);
    private static final Comparator<Candidate> LEAST_HARM = comparingInt(Candidate::broken)
            .thenComparingInt(Candidate::highest).thenComparing(comparingLong(Candidate::sum))
            .thenComparingInt(one -> one.victims.size()).thenComparing(Candidate::firstStarted, reverseOrder());

    private final List<Filter> filters;
    /** Where the last search ended, so that not always the same nodes suffer. */
    private int start;

    /**
     * A node that would do.
     *
     * @param victims who has to go, the most important first
     * @param broken for how many of them no budget allows it
     */
    private record Candidate(String node, List<PodFacts> victims, int broken) {
        int highest() {
            return victims.isEmpty() ? Integer.MIN_VALUE : victims.getFirst().priority();
        }

        /** Of priorities from zero up: few pods of a low priority are better than many. */
        long sum() {
            return victims.stream().mapToLong(pod -> (long) pod.priority() - Integer.MIN_VALUE).sum();
        }

        String firstStarted() {
            return victims.stream().filter(pod -> pod.priority() == highest()).map(Preemption::started)
                    .min(Comparator.naturalOrder()).orElse("");
        }
    }

    Preemption(List<Filter> filters) {
        this.filters = filters;
    }

    /** Looks for room for a pod that no node takes. Leaves the cluster as it was. */
    Room seek(PodFacts pod, Refusals why, Cluster cluster, Nominations nominations) {
        if (!pod.preempts()) {
            return new Room.None("not eligible due to preemptionPolicy=Never.");
        }
        if (isAwaited(pod, why, cluster, nominations)) {
            return new Room.Awaited("not eligible due to a terminating pod on the nominated node.");
        }
        Trial trial = new Trial(pod, cluster, nominations, filters);
        Map<String, Integer> reasons = new HashMap<>();
        List<Candidate> candidates = new ArrayList<>();
        int nodes = why.emptiable().size();
        int enough = Math.max(ENOUGH, nodes / ENOUGH_PART);
        int first = nodes == 0 ? 0 : start % nodes;
        int looked = 0;
        while (looked < nodes && (candidates.size() < enough || candidates.stream().allMatch(one -> one.broken > 0))) {
            NodeState node = cluster.node(why.emptiable().get((first + looked++) % nodes));
            if (node != null) {
                look(pod, node, trial, cluster.budgets(), candidates, reasons);
            }
        }
        start = first + looked;
        if (candidates.isEmpty()) {
            reasons.put("Preemption is not helpful for scheduling", why.nodes() - nodes);
            return new Room.None(Refusals.counted(why.nodes(), reasons));
        }
        Candidate best = candidates.stream().min(LEAST_HARM).orElseThrow();
        return new Room.Made(best.node, best.victims, nominations.after(pod, best.node));
    }

    /** Whether the pod's cpu and memory would fit on the node without less important ones: a quick look that spares most pods a search. */
    static boolean mayHelp(PodFacts pod, NodeState node) {
        if (!pod.preempts()) {
            return false;
        }
        Resources wanted = pod.demands().requests();
        Resources offered = node.facts().allocatable();
        long milliCpu = offered.milliCpu() - node.requested().milliCpu();
        long memory = offered.memory() - node.requested().memory();
        boolean any = false;
        for (PodFacts other : node.pods()) {
            if (other.priority() < pod.priority()) {
                any = true;
                milliCpu += other.demands().requests().milliCpu();
                memory += other.demands().requests().memory();
            }
        }
        return any && wanted.milliCpu() <= milliCpu && wanted.memory() <= memory;
    }

    /** Whether somebody is on the way out to make room for this pod already; then nobody else has to go. */
    private static boolean isAwaited(PodFacts pod, Refusals why, Cluster cluster, Nominations nominations) {
        String nominated = nominations.of(pod.uid());
        NodeState node = nominated == null || !why.emptiable().contains(nominated) ? null : cluster.node(nominated);
        if (node == null) {
            return false;
        }
        for (PodFacts other : node.pods()) {
            if (other.terminating() && other.priority() < pod.priority()) {
                return true;
            }
        }
        return false;
    }

    private static void look(PodFacts pod, NodeState node, Trial trial, Collection<BudgetFacts> budgets,
            List<Candidate> candidates, Map<String, Integer> reasons) {
        List<PodFacts> lesser = new ArrayList<>();
        node.pods().forEach(other -> {
            if (other.priority() < pod.priority()) {
                lesser.add(other);
            }
        });
        if (lesser.isEmpty()) {
            reasons.merge("No preemption victims found for incoming pod", 1, Integer::sum);
            return;
        }
        Map<String, Standing> away = new LinkedHashMap<>();
        try {
            lesser.forEach(other -> away.put(other.uid(), trial.without(other)));
            Refusal refusal = trial.refuse(node);
            if (refusal != null) {
                refusal.reasons().forEach(reason -> reasons.merge(reason, 1, Integer::sum));
                return;
            }
            lesser.removeIf(PodFacts::terminating);
            lesser.sort(IMPORTANCE);
            List<PodFacts> victims = victims(inOrderOfMercy(lesser, budgets), node, trial, away);
            candidates.add(new Candidate(node.name(), victims, broken(victims, budgets).size()));
        } finally {
            away.values().forEach(trial::with);
        }
    }

    /** Who cannot stay, the most important first. Who can is put back, and taken out of {@code away}. */
    private static List<PodFacts> victims(Deque<PodFacts> lesser, NodeState node, Trial trial,
            Map<String, Standing> away) {
        List<PodFacts> victims = new ArrayList<>();
        for (PodFacts other : lesser) {
            Standing standing = away.get(other.uid());
            if (standing == null) {
                throw new IllegalStateException("pod " + other.name() + " was not taken away");
            }
            trial.with(standing);
            if (trial.refuse(node) == null) {
                away.remove(other.uid());
            } else {
                trial.without(other);
                victims.add(other);
            }
        }
        victims.sort(IMPORTANCE);
        return List.copyOf(victims);
    }

    /** Those first whom their budgets do not let go, if all went. */
    private static Deque<PodFacts> inOrderOfMercy(List<PodFacts> pods, Collection<BudgetFacts> budgets) {
        List<PodFacts> protectedOnes = broken(pods, budgets);
        Deque<PodFacts> order = new ArrayDeque<>(protectedOnes);
        pods.stream().filter(pod -> !protectedOnes.contains(pod)).forEach(order::add);
        return order;
    }

    /** Those of the pods for whom a budget allows no more, if they go in that order. */
    private static List<PodFacts> broken(List<PodFacts> pods, Collection<BudgetFacts> budgets) {
        if (budgets.isEmpty()) {
            return List.of();
        }
        Map<BudgetFacts, Integer> left = new HashMap<>();
        List<PodFacts> broken = new ArrayList<>();
        for (PodFacts pod : pods) {
            boolean allowed = true;
            for (BudgetFacts budget : budgets) {
                if (budget.covers(pod)) {
                    allowed &= left.merge(budget, budget.allowed() - 1, (before, _) -> before - 1) >= 0;
                }
            }
            if (!allowed) {
                broken.add(pod);
            }
        }
        return broken;
    }

    /** Who has not started yet counts as the last. */
    private static String started(PodFacts pod) {
        return pod.started().isEmpty() ? "~" : pod.started();
    }
}
